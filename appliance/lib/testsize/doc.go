// Package testsize lets a test run small by default and at full size under the
// e2e build tag. Only tests import it.
//
// The slow step of .ci/run repeats the tests of every file that imports testsize,
// so call it in the file that declares the test.
package testsize
