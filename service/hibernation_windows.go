package service

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/registry"

	"tramxa/appliance/lib/volatile"
)

// hibernationWasOn is the value in the service's registry key that records that Install turned
// hibernation off. The installer's script reads it too.
const hibernationWasOn = "HibernationWasOn"

// disableHibernation turns off hibernation, and Fast Startup with it, because both write the keys of
// a station's lock to the disk. The setup pages recommend the lock, but lack the right to do this.
func (m *Manager) disableHibernation() error {
	if m.config.Hub || !volatile.Hibernates() {
		return nil
	}
	k, err := registry.OpenKey(registry.LOCAL_MACHINE, servicesKey+m.config.Name(), registry.SET_VALUE)
	if err != nil {
		return err
	}
	defer k.Close()
	if err := setHibernation("off"); err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, "tramxa: đã tắt Fast Startup và ngủ đông; gỡ cài đặt sẽ bật lại / Fast Startup and hibernation are off until you uninstall")
	return k.SetDWordValue(hibernationWasOn, 1)
}

// restoreHibernation undoes disableHibernation. The service must be stopped.
func (m *Manager) restoreHibernation() error {
	if !m.registryFlag(hibernationWasOn) {
		return nil
	}
	// The register stays on the disk, so the next shutdown must not save its keys there.
	if err := volatile.Clear(); err != nil {
		return err
	}
	return setHibernation("on")
}

func setHibernation(state string) error {
	system, err := windows.GetSystemDirectory()
	if err != nil {
		return err
	}
	if out, err := exec.Command(filepath.Join(system, "powercfg.exe"), "/hibernate", state).CombinedOutput(); err != nil {
		return fmt.Errorf("powercfg: %w: %s", err, oneLine(cut(string(out), 500)))
	}
	return nil
}
