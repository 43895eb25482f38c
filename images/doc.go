// Package images builds the bootable PC image from a plan file. The image contains Debian, the
// tramxa binary, a boot loader, two root slots and a data partition.
//
// The package defines the plan format, the files added to Debian (overlay/), the boot menu and
// the manifest. The same plan, binary and Debian package versions give the same bytes. A build
// needs no mounts, loop devices or virtual machines. An image contains no secret and no
// identity; those are generated at the first boot.
//
// Related packages are service/boot/disk (the disk layout), service/boot/grubenv (the boot
// loader's state), service/boot/guest (the tasks that run inside the image) and images/boottest
// (tests in an emulator).
package images
