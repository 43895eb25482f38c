// Package walk tests every form of the built program as its users would. It has only e2e tests.
//
// A scene starts servers, puts them in a state, and runs a walker on their sites. The walker finds forms by
// following links and results, so a new form joins no list. It presses each button with wrong values, after the login
// has ended, filled in and as prefilled, and it presses twice. See walker.try for what must hold.
// Every page that it meets after a login must have a place in its site's map.
//
// A field gets a value that suits its type. If a form needs a special one to be accepted, add it to answers_test.go;
// go test -v prints the result of each press. If a form appears only in a special state, add that to a scene.
//
// Each scene has its own network, mount and process namespaces, so that no button can reach another host or a real drive.
package walk
