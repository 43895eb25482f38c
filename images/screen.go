package images

import (
	"regexp"
	"strings"
)

// screenPackages are installed in a root with a screen. Each line is one function: the screen,
// the browser, the keyboard, printing, printer drivers, and further Wi-Fi firmware.
var screenPackages = strings.Fields(`
	xserver-xorg-core xserver-xorg-input-libinput xserver-xorg-video-fbdev xauth x11-xserver-utils openbox tint2 dbus dbus-x11
	firefox-esr firefox-esr-l10n-vi fonts-dejavu-core fonts-liberation locales
	fcitx5 fcitx5-unikey fcitx5-frontend-gtk3 numlockx
	cups cups-filters avahi-daemon ipp-usb cups-ipp-utils
	printer-driver-brlaser printer-driver-splix printer-driver-foo2zjs printer-driver-hpcups
	iw firmware-iwlwifi firmware-brcm80211`)

// screenWanted lists the further units of multi-user.target in a root with a screen.
var screenWanted = []string{"tramxa-desk-start.service", "tramxa-printer.timer"}

// screenKept matches the paths that only a root with a screen keeps.
var screenKept = regexp.MustCompile(`^(usr/share/X11|usr/share/locale/vi|var/cache/cups)(/|$)`)

// wifiFirmware matches the firmware of common Wi-Fi adapters.
var wifiFirmware = regexp.MustCompile(`^usr/lib/firmware/(regulatory\.|iwlwifi-|intel$|intel/iwlwifi|rtlwifi|rtw8|ath|ar[0-9]|htc_|carl9170|mediatek|mt7|rt[0-9]|brcm|cypress)`)

// screenDropped matches Mesa and LLVM. They take 54 MB, and the screen is drawn without OpenGL.
var screenDropped = regexp.MustCompile(`^usr/lib/x86_64-linux-gnu/(libLLVM|libgallium|libz3|dri/|gbm/)`)

// screenScript is the part of the build script for a root with a screen. GTK's dialogs are
// English without the compiled locale.
const screenScript = `chroot "$root" localedef --no-archive -i vi_VN -f UTF-8 vi_VN.utf8
`
