// Package servicetest tests the tramxa service under real service managers: systemd in a
// container, and the Windows service manager of Wine. It contains only tests.
//
// The tests take minutes. They need the e2e build tag and TRAMXA_SYSTEM=1, and use these variables:
//
//	TRAMXA_SYSTEMD_ROOT  a directory with a minimal Debian, created if it is
//	                     empty or missing; if unset, a temporary directory
//	TRAMXA_WINE_ROOT     a directory with a Debian that has Wine 10
//
// They must run as root. They use the network only to download Debian packages when the root
// must be created.
package servicetest
