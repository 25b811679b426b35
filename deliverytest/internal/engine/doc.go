// Package engine runs the service under test. It starts processes, gives them their messages,
// injects faults, and waits until the work is done. Package plan chooses what to try, package
// fault says what each fault does, and package judge says what a result means.
//
// # Runs
//
// A [Test] consists of runs. A run is one execution of the service on its own copy of the servers.
//
// The first run calls the user's Setup and Start, and freezes the stores as the template. Later
// runs start from a copy of the template.
//
// Next come two fault-free runs, which deliver each message once. The first records the operations
// for each message, such as statements and publishes, and a snapshot of the state after each
// message. The second shows which values are generated, so that placeholders can replace them.
//
// Package plan derives the scenarios from the recorded operations. A scenario has a list of faults
// and a script. The script plays the part of the broker or the client, and returns the final states
// that would be right. Each scenario gets its own run, and many runs go in parallel.
// [Test.Outcomes] compares the final state of such a run with the right states. A scenario that a
// report shows is run twice more, to tell the user if its failure depends on chance. An end-to-end
// test judges its scenarios only when all have ended, so preview.go looks for a failure meanwhile.
//
// # Processes and turns
//
// A [Process] is one instance of the service. A crash ends the process, and the run starts another.
// In a race, two processes are alive at once. Only the process that has the turn may make
// operations, so a race goes the same way each time; see race.go.
//
// One mutex, run.mu, guards a run and all its processes. The comment of a function says whether
// its caller holds run.mu. Code outside this package never holds it.
//
// # The path of an operation
//
// Each process connects to each server through a proxy of its own. The proxy describes each request
// as an operation, and asks the engine for a verdict, such as Pass, Fail or Cut.
//
//  1. gate.go receives the operation, and records what its kind adds to the run.
//  2. admit.go adds the operation to the work for the current message, and asks package fault
//     whether it meets a fault. The result is a decision: a verdict, and a list of actions such as
//     a wait for the turn. This happens under run.mu, and nothing blocks.
//  3. decision.go carries out the actions. Only there does an operation wait or release run.mu.
//
// The server's response gets a decision of its own, which is carried out in the same way.
//
// # The two systems under test
//
// In an in-process test, the system is a function: the engine calls the handler and the relay, and
// the work is done when they return. In an end-to-end test, the system is a program that runs by
// itself in child processes. No return says when a program is done, so the fault-free runs learn a
// profile of its background queries, and package idle uses the profile to tell when the program is
// idle. The interface system holds what differs between the two.
//
// # Testing the engine
//
// The engine gets its sockets, ports and child processes from the interface machine. Its own tests
// use a machine in memory, a fake database and a fake broker, and take their clock from
// testing/synctest. They run whole services through crashes, races and timeouts in milliseconds.
package engine
