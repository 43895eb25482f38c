// Package grubenv encodes the boot state that GRUB shares with the running image: which root
// slot to boot, whether it is confirmed, and how many trial boots remain.
//
// It defines the format of /grub/grubenv on the boot partition (a GRUB environment block of
// exactly 1,024 bytes) and the rules for trying, confirming and rolling back a slot. It does no
// I/O. It rejects blocks of another size, values out of range and unknown variables.
package grubenv
