// Package browsertest drives real browsers in end-to-end tests. It builds only with the
// e2e tag, so no product binary can link it.
//
// [Start] runs headless Chromium through chromedp. A [Tab] sends key presses and
// clicks as a user would, and counts them so that tests can limit the effort of a task.
// [Remote] drives Firefox and WebKitGTK with a subset of the same methods.
package browsertest
