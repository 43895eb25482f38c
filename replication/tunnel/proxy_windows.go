package tunnel

import (
	"unsafe"

	"golang.org/x/sys/windows"
)

var (
	winhttp       = windows.NewLazySystemDLL("winhttp.dll")
	userConfig    = winhttp.NewProc("WinHttpGetIEProxyConfigForCurrentUser")
	machineConfig = winhttp.NewProc("WinHttpGetDefaultProxyConfiguration")
	globalFree    = windows.NewLazySystemDLL("kernel32.dll").NewProc("GlobalFree")
)

// systemProxy returns the proxy list and bypass list of this process's account, or else of the machine,
// and whether the account has a proxy script. A service does not see the officer's Internet Options;
// "netsh winhttp import proxy source=ie" copies them to the machine.
func systemProxy() (list, bypass string, script bool) {
	if userConfig.Find() != nil || machineConfig.Find() != nil {
		return "", "", false
	}
	var user struct { // WINHTTP_CURRENT_USER_IE_PROXY_CONFIG
		autoDetect           int32
		script, list, bypass *uint16
	}
	if ok, _, _ := userConfig.Call(uintptr(unsafe.Pointer(&user))); ok != 0 {
		list, bypass, script = takeString(user.list), takeString(user.bypass), takeString(user.script) != ""
	}
	if list != "" {
		return list, bypass, script
	}
	var machine struct { // WINHTTP_PROXY_INFO
		accessType   uint32
		list, bypass *uint16
	}
	if ok, _, _ := machineConfig.Call(uintptr(unsafe.Pointer(&machine))); ok != 0 {
		list, bypass = takeString(machine.list), takeString(machine.bypass)
	}
	return list, bypass, script
}

// takeString copies and frees a string that WinHTTP allocated.
func takeString(p *uint16) string {
	s := windows.UTF16PtrToString(p)
	if p != nil {
		_, _, _ = globalFree.Call(uintptr(unsafe.Pointer(p))) // a failure leaks a few bytes
	}
	return s
}
