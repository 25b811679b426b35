-- deliverylint:ignore missinginbox/removed closures may repeat
DROP INDEX closures_id;
