"""Performs file operations on a real file system, and prints what a power loss leaves. See RealFileSystemsIT.

Usage, as root: unshare -m python3 crash_file_system.py TYPE DIRECTORY contents|modes

Each line of the input is a sequence of operations, separated by semicolons. It runs on a new loop device with default
options. A copy of the mounted device lacks what was only in memory, and mounting that copy is the reboot. The answer is
one line that lists the files as PATH=HEX or PATH=MODE, and the directories as PATH/. A mode identifies a file.
"""
import ctypes
import fcntl
import os
import subprocess
import sys

BTRFS_IOC_START_SYNC = 0x80089418
BTRFS_IOC_WAIT_SYNC = 0x40089416
SYNC_FILE_RANGE_WRITE_AND_WAIT = 7

libc = ctypes.CDLL(None, use_errno=True)
kind, directory, listing = sys.argv[1:]
os.umask(0)
os.chdir(directory)


def run(*command):
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


class Program:
    """Keeps its descriptors open, because closing a file can start its writeback."""

    def __init__(self):
        self.descriptors = []
        self.temporary = None
        self.unrelated = self.open("../unrelated", os.O_RDWR | os.O_CREAT)

    def open(self, name, flags=os.O_RDWR, mode=0o600):
        path = f"/proc/self/fd/{self.temporary}" if name == "TMPFILE" else "mount/data/" + name
        flags = os.O_RDONLY if os.path.isdir(path) and flags == os.O_RDWR else flags
        self.descriptors.append(os.open(path, flags, mode))
        return self.descriptors[-1]

    def commit_journal(self):
        """Commits the metadata without writing back any data, as the kernel's timer does."""
        if kind == "btrfs":
            fcntl.ioctl(self.unrelated, BTRFS_IOC_WAIT_SYNC, fcntl.ioctl(self.unrelated, BTRFS_IOC_START_SYNC, bytes(8)))
        else:
            os.write(self.unrelated, b"x")
            os.fsync(self.unrelated)

    def perform(self, operation, name, other, offset, length, value):
        path, other_path, offset, length = "mount/data/" + name, "mount/data/" + other, int(offset), int(length)
        if operation == "CREATE":
            self.open(name, os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o600 + int(value))
        elif operation == "TMPFILE":
            self.temporary = self.open(".", os.O_RDWR | os.O_TMPFILE, 0o600 + int(value))
        elif operation in ("WRITE", "DSYNC_WRITE"):
            flags = os.O_RDWR | (os.O_DSYNC if operation == "DSYNC_WRITE" else 0)
            os.pwrite(self.open(name, flags), bytes([int(value)]) * length, offset)
        elif operation == "TRUNCATE":
            os.ftruncate(self.open(name), length)
        elif operation == "ALLOCATE":
            os.posix_fallocate(self.open(name), 0, length)
        elif operation == "LINK":
            os.link(f"/proc/self/fd/{self.open(name)}", other_path, src_dir_fd=self.unrelated, follow_symlinks=True)
        elif operation == "RENAME":
            os.rename(path, other_path)
        elif operation == "REMOVE":
            (os.rmdir if os.path.isdir(path) else os.unlink)(path)
        elif operation == "MKDIR":
            os.mkdir(path)
        elif operation == "FSYNC":
            os.fsync(self.open(name))
        elif operation == "FDATASYNC":
            os.fdatasync(self.open(name))
        elif operation == "SYNCFS":
            assert libc.syncfs(self.unrelated) == 0
        elif operation == "WRITEBACK":
            assert libc.sync_file_range(self.open(name), ctypes.c_long(offset), ctypes.c_long(length),
                                        SYNC_FILE_RANGE_WRITE_AND_WAIT) == 0
        elif operation == "COMMIT":
            self.commit_journal()
        else:
            raise ValueError(operation)


def list_files():
    for parent, directories, files in os.walk("mount/data"):
        for name in directories:
            yield os.path.relpath(f"{parent}/{name}", "mount/data") + "/"
        for name in files:
            with open(f"{parent}/{name}", "rb") as file:
                text = file.read().hex() if listing == "contents" else str(os.stat(file.name).st_mode & 0o77)
                yield os.path.relpath(file.name, "mount/data") + "=" + text


def crash_after(operations):
    run("cp", "empty.img", "running.img")
    run("mount", "-o", "loop", "running.img", "mount")
    os.mkdir("mount/data")
    program = Program()
    for operation in operations:
        program.perform(*operation.split())
    run("cp", "running.img", "crashed.img")
    for descriptor in program.descriptors:
        os.close(descriptor)
    run("umount", "mount")
    run("mount", "-o", "loop", "crashed.img", "mount")
    files = " ".join(list_files())
    run("umount", "mount")
    os.unlink("running.img")
    os.unlink("crashed.img")
    return files


os.mkdir("mount")
run("truncate", "-s", "600M", "empty.img")
run("mkfs." + kind, "-q", "empty.img")
run("fallocate", "--dig-holes", "empty.img")
print("ready", flush=True)
for line in sys.stdin:
    print(crash_after(line.split(";")), flush=True)
