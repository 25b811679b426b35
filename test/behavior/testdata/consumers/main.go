// Command services runs the consumer that its argument names.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"

	"example.com/services/checkrecord"
	"example.com/services/claimack"
	"example.com/services/claimfirst"
	"example.com/services/claimpools"
	"example.com/services/claimrequeue"
	"example.com/services/claimtwo"
	"example.com/services/claimviolation"
	"example.com/services/env"
	"example.com/services/gormaddversion"
	"example.com/services/gormclock"
	"example.com/services/gormfinal"
	"example.com/services/gormversion"
	"example.com/services/hookbody"
	"example.com/services/hookjson"
	"example.com/services/inboxack"
	"example.com/services/inboxdispatch"
	"example.com/services/inboxentity"
	"example.com/services/inboxfatal"
	"example.com/services/inboxidle"
	"example.com/services/inboxlines"
	"example.com/services/inboxoffset"
	"example.com/services/inboxpublish"
	"example.com/services/inboxrepository"
	"example.com/services/inboxresubscribe"
	"example.com/services/inboxretry"
	"example.com/services/inboxrollback"
	"example.com/services/inboxsequence"
	"example.com/services/inboxshared"
	"example.com/services/inboxtwo"
	"example.com/services/inboxundo"
	"example.com/services/jobfailure"
	"example.com/services/markrow"
	"example.com/services/markstatus"
	"example.com/services/markswap"
	"example.com/services/stateamount"
	"example.com/services/statecopied"
	"example.com/services/statedebit"
	"example.com/services/stateenum"
	"example.com/services/statefinal"
	"example.com/services/statefirmware"
	"example.com/services/statelatest"
	"example.com/services/statelines"
	"example.com/services/stateloaded"
	"example.com/services/statenamed"
	"example.com/services/stateread"
	"example.com/services/statestar"
	"example.com/services/statestep"
	"example.com/services/statetime"
	"example.com/services/statetrigger"
	"example.com/services/stateupsert"
)

func main() {
	services := map[string]func(context.Context, *sql.DB) error{
		"claimack":         claimack.Run,
		"claimfirst":       claimfirst.Run,
		"claimrequeue":     claimrequeue.Run,
		"claimtwo":         claimtwo.Run,
		"claimviolation":   claimviolation.Run,
		"gormclock":        gormclock.Run,
		"gormfinal":        gormfinal.Run,
		"gormversion":      gormversion.Run,
		"hookbody":         hookbody.Run,
		"hookjson":         hookjson.Run,
		"statecopied":      statecopied.Run,
		"gormaddversion":   gormaddversion.Run,
		"inboxack":         inboxack.Run,
		"inboxentity":      inboxentity.Run,
		"inboxlines":       inboxlines.Run,
		"inboxoffset":      inboxoffset.Run,
		"claimpools":       claimpools.Run,
		"inboxpublish":     inboxpublish.Run,
		"inboxsequence":    inboxsequence.Run,
		"inboxidle":        inboxidle.Run,
		"inboxretry":       inboxretry.Run,
		"inboxdispatch":    inboxdispatch.Run,
		"inboxresubscribe": inboxresubscribe.Run,
		"inboxshared":      inboxshared.Run,
		"inboxtwo":         inboxtwo.Run,
		"jobfailure":       jobfailure.Run,
		"markstatus":       markstatus.Run,
		"markswap":         markswap.Run,
		"markrow":          markrow.Run,
		"statefinal":       statefinal.Run,
		"statefirmware":    statefirmware.Run,
		"statelatest":      statelatest.Run,
		"stateloaded":      stateloaded.Run,
		"statenamed":       statenamed.Run,
		"stateread":        stateread.Run,
		"statestep":        statestep.Run,
		"statetrigger":     statetrigger.Run,
		"statelines":       statelines.Run,
		"statestar":        statestar.Run,
		"stateamount":      stateamount.Run,
		"statedebit":       statedebit.Run,
		"statetime":        statetime.Run,
		"checkrecord":      checkrecord.Run,
		"inboxrepository":  inboxrepository.Run,
		"inboxundo":        inboxundo.Run,
		"inboxfatal":       inboxfatal.Run,
		"inboxrollback":    inboxrollback.Run,
		"stateenum":        stateenum.Run,
		"stateupsert":      stateupsert.Run,
	}
	db := env.Must(sql.Open("pgx", os.Getenv("DATABASE_URL")))
	if err := services[os.Args[1]](context.Background(), db); err != nil {
		log.Fatal(err)
	}
	select {}
}
