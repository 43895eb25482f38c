// Package crashfs implements an in-memory vfs.FS that simulates power failures and disk faults,
// for durability tests.
//
// After [FS.Crash]:
//
//   - synced data is intact;
//   - any subset of the unsynced sectors (512 bytes) or blocks (4 KiB) survives, each as it was
//     after any one of the writes to it;
//   - a file may have the size it had after any unsynced write, truncation or allocation;
//   - a creation, rename or removal in an unsynced directory may be lost, but renames of files
//     and directories are atomic;
//   - calls on files opened earlier return ErrStale.
//
// Tests can also inject faults. A failed write is short. A failed sync writes some blocks,
// loses the others and marks all of them clean, as kernels do. A quota simulates a full disk,
// and bits can be flipped. The results depend only on the seeds.
//
// Permissions, links and O_APPEND are not supported, and MkdirAll is durable immediately. Only
// written pages use memory, so preallocation is free.
package crashfs
