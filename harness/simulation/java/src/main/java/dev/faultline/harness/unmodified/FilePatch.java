package dev.faultline.harness.unmodified;

/** The part of the hook table in {@link MethodEntryHooks} that covers the JDK's file operations. */
final class FilePatch {

  static final String ENTRIES =
      """
      # Writes and syncs.
      NOTIFIES java.io.FileOutputStream.write(int) writingOne 0
      NOTIFIES java.io.FileOutputStream.write(byte[]) writingAll 0 1
      NOTIFIES java.io.FileOutputStream.write(byte[],int,int) writing 0 3
      NOTIFIES java.io.RandomAccessFile.write(int) writingOne 0
      NOTIFIES java.io.RandomAccessFile.writeBytes(byte[],int,int) writing 0 3
      NOTIFIES java.io.RandomAccessFile.setLength(long) truncating 0 1
      REPLACES java.io.FileDescriptor.sync() syncing 0
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.write(FileDescriptor,long,int) writing 1 4
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.pwrite(FileDescriptor,long,int,long) writingAt 1 5 4
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.writev(FileDescriptor,long,int) gathering 1 2 4
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.truncate(FileDescriptor,long) truncating 1 2
      REPLACES sun.nio.ch.UnixFileDispatcherImpl.force(FileDescriptor,boolean) syncing 1
      NOTIFIES sun.nio.ch.FileDispatcherImpl.transferTo(FileDescriptor,long,long,FileDescriptor,boolean) transferring 6 4
      NOTIFIES sun.nio.ch.FileDispatcherImpl.transferFrom(FileDescriptor,FileDescriptor,long,long,boolean) transferringTo 2 3 5
      NOTIFIES sun.nio.fs.LinuxFileSystem.directCopy(int,int,long) filling 1
      NOTIFIES sun.nio.fs.LinuxFileSystem.bufferedCopy(int,int,long,int,long) filling 1
      # Completed writes, which are durable if the file was opened with O_DSYNC.
      THEN java.io.FileOutputStream.write(int) written 0
      THEN java.io.FileOutputStream.write(byte[]) written 0
      THEN java.io.FileOutputStream.write(byte[],int,int) written 0
      THEN java.io.RandomAccessFile.write(int) written 0
      THEN java.io.RandomAccessFile.writeBytes(byte[],int,int) written 0
      THEN java.io.RandomAccessFile.setLength(long) written 0
      THEN sun.nio.ch.UnixFileDispatcherImpl.write(FileDescriptor,long,int) written 1
      THEN sun.nio.ch.UnixFileDispatcherImpl.pwrite(FileDescriptor,long,int,long) written 1
      THEN sun.nio.ch.UnixFileDispatcherImpl.writev(FileDescriptor,long,int) written 1
      THEN sun.nio.ch.UnixFileDispatcherImpl.truncate(FileDescriptor,long) written 1
      THEN sun.nio.ch.FileDispatcherImpl.transferTo(FileDescriptor,long,long,FileDescriptor,boolean) written 6
      THEN sun.nio.ch.FileDispatcherImpl.transferFrom(FileDescriptor,FileDescriptor,long,long,boolean) written 2
      # Completed removals and renames.
      THEN java.io.UnixFileSystem.delete(File) named 1
      THEN java.io.UnixFileSystem.rename(File,File) named 2
      THEN sun.nio.fs.UnixNativeDispatcher.unlink(UnixPath) named 0
      THEN sun.nio.fs.UnixNativeDispatcher.rename(UnixPath,UnixPath) named 1
      # Locks, creations, and the confinement of changes to the data directory.
      NOTIFIES sun.nio.ch.FileChannelImpl.lock(long,long,boolean) locking 0
      NOTIFIES sun.nio.ch.FileChannelImpl.tryLock(long,long,boolean) locking 0
      NOTIFIES java.io.FileOutputStream.open(String,boolean) openingOutput 1 2
      NOTIFIES java.io.RandomAccessFile.open(String,int) opening 1 2
      NOTIFIES java.io.UnixFileSystem.createFileExclusively(String) creating 1
      REPLACES java.io.UnixFileSystem.delete(File) isEntryBarred 1
      REPLACES java.io.UnixFileSystem.createDirectory(File) isCreationBarred 1
      REPLACES java.io.UnixFileSystem.rename(File,File) isEntryBarred 1
      REPLACES java.io.UnixFileSystem.rename(File,File) isEntryBarred 2
      REPLACES java.io.UnixFileSystem.setPermission(File,int,boolean,boolean) isBarred 1
      REPLACES java.io.UnixFileSystem.setLastModifiedTime(File,long) isBarred 1
      REPLACES java.io.UnixFileSystem.setReadOnly(File) isBarred 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.open(UnixPath,int,int) openingWith 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.unlink(UnixPath) changingEntry 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.chmod(UnixPath,int) changing 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rmdir(UnixPath) changingEntry 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.mkdir(UnixPath,int) creating 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.link(UnixPath,UnixPath) changingEntry 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.link(UnixPath,UnixPath) creating 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.symlink(byte[],UnixPath) creating 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rename(UnixPath,UnixPath) changingEntry 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rename(UnixPath,UnixPath) changingEntry 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.mknod(UnixPath,int,long) creating 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.chown(UnixPath,int,int) changing 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.lchown(UnixPath,int,int) changingEntry 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.fchmodat(int,UnixPath,int,int) changingEntry 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.utimensat(int,UnixPath,long,long,int) changing 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.futimens(int,long,long) changingOpenFile 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.fchmod(int,int) changingOpenFile 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.fchown(int,int,int) changingOpenFile 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.openat(int,byte[],int,int) openingAt 0 1 2
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.unlinkat(int,byte[],int) changingEntryAt 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.renameat(int,byte[],int,byte[]) changingEntryAt 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.renameat(int,byte[],int,byte[]) changingEntryAt 2 3
      # Removals and renames, once the lines above have allowed them.
      NOTIFIES java.io.UnixFileSystem.delete(File) removing 1
      NOTIFIES java.io.UnixFileSystem.rename(File,File) renaming 1 2
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.unlink(UnixPath) removing 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rmdir(UnixPath) removing 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.unlinkat(int,byte[],int) removingAt 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rename(UnixPath,UnixPath) renaming 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.renameat(int,byte[],int,byte[]) renamingAt 0 1 2 3
      # Memory-mapped files.
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.map(FileDescriptor,int,long,long,boolean) mapping 1 2 3 5
      REPLACES java.nio.MappedMemoryUtils.force(FileDescriptor,long,boolean,long,long) syncingMemory 1 4 6
      # The JDK remembers one folder for temporary files; each process has its own.
      ANSWERS java.io.File$TempDirectory.location() temporaryFolder
      CHANGES java.nio.file.TempFileHelper.create(Path,String,String,boolean,FileAttribute[]) temporaryFolderOr 0
      # Disk space, which differs between hosts.
      SIMULATED java.io.UnixFileSystem.getSpace(File,int) room
      SIMULATED sun.nio.fs.UnixFileStore.getTotalSpace() room
      SIMULATED sun.nio.fs.UnixFileStore.getUsableSpace() room
      SIMULATED sun.nio.fs.UnixFileStore.getUnallocatedSpace() room
      # Features that block in native code, which would halt the simulation.
      NOTIFIES sun.nio.fs.LinuxFileSystem.newWatchService() refuseWatch
      NOTIFIES sun.nio.fs.UnixFileSystemProvider.newAsynchronousFileChannel(Path,Set,ExecutorService,FileAttribute[]) refuseAsynchronous
      """;

  private FilePatch() {}
}
