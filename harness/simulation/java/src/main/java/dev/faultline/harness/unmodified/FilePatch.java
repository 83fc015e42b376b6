package dev.faultline.harness.unmodified;

/** The part of the hook table in {@link MethodEntryHooks} that covers the JDK's file operations. */
final class FilePatch {

  static final String ENTRIES =
      """
      # Writes and syncs.
      NOTIFIES java.io.FileOutputStream.write(int) beforeWriteByte 0
      NOTIFIES java.io.FileOutputStream.write(byte[]) beforeWriteArray 0 1
      NOTIFIES java.io.FileOutputStream.write(byte[],int,int) beforeWrite 0 3
      NOTIFIES java.io.RandomAccessFile.write(int) beforeWriteByte 0
      NOTIFIES java.io.RandomAccessFile.writeBytes(byte[],int,int) beforeWrite 0 3
      NOTIFIES java.io.RandomAccessFile.setLength(long) beforeResize 0 1
      REPLACES java.io.FileDescriptor.sync() fsync 0
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.write(FileDescriptor,long,int) beforeWrite 1 4
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.pwrite(FileDescriptor,long,int,long) beforeWriteAt 1 5 4
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.writev(FileDescriptor,long,int) beforeWritev 1 2 4
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.truncate(FileDescriptor,long) beforeResize 1 2
      REPLACES sun.nio.ch.UnixFileDispatcherImpl.force(FileDescriptor,boolean) force 1 2
      NOTIFIES sun.nio.ch.FileDispatcherImpl.transferTo(FileDescriptor,long,long,FileDescriptor,boolean) beforeTransfer 6 4
      NOTIFIES sun.nio.ch.FileDispatcherImpl.transferFrom(FileDescriptor,FileDescriptor,long,long,boolean) beforeTransferAt 2 3 5
      NOTIFIES sun.nio.fs.LinuxFileSystem.directCopy(int,int,long) beforeCopy 1
      NOTIFIES sun.nio.fs.LinuxFileSystem.bufferedCopy(int,int,long,int,long) beforeCopy 1
      # Completed writes, which are durable if the file was opened with O_DSYNC.
      ON_RETURN java.io.FileOutputStream.write(int) afterWrite 0
      ON_RETURN java.io.FileOutputStream.write(byte[]) afterWrite 0
      ON_RETURN java.io.FileOutputStream.write(byte[],int,int) afterWrite 0
      ON_RETURN java.io.RandomAccessFile.write(int) afterWrite 0
      ON_RETURN java.io.RandomAccessFile.writeBytes(byte[],int,int) afterWrite 0
      ON_RETURN java.io.RandomAccessFile.setLength(long) afterWrite 0
      ON_RETURN sun.nio.ch.UnixFileDispatcherImpl.write(FileDescriptor,long,int) afterWrite 1
      ON_RETURN sun.nio.ch.UnixFileDispatcherImpl.pwrite(FileDescriptor,long,int,long) afterWrite 1
      ON_RETURN sun.nio.ch.UnixFileDispatcherImpl.writev(FileDescriptor,long,int) afterWrite 1
      ON_RETURN sun.nio.ch.UnixFileDispatcherImpl.truncate(FileDescriptor,long) afterWrite 1
      ON_RETURN sun.nio.ch.FileDispatcherImpl.transferTo(FileDescriptor,long,long,FileDescriptor,boolean) afterWrite 6
      ON_RETURN sun.nio.ch.FileDispatcherImpl.transferFrom(FileDescriptor,FileDescriptor,long,long,boolean) afterWrite 2
      # Completed removals and renames.
      ON_RETURN java.io.UnixFileSystem.delete(File) afterEntryChange 1
      ON_RETURN java.io.UnixFileSystem.rename(File,File) afterEntryChange 2
      ON_RETURN sun.nio.fs.UnixNativeDispatcher.unlink(UnixPath) afterEntryChange 0
      ON_RETURN sun.nio.fs.UnixNativeDispatcher.rename(UnixPath,UnixPath) afterEntryChange 1
      # Locks, creations, and the confinement of changes to the data directory.
      NOTIFIES sun.nio.ch.FileChannelImpl.lock(long,long,boolean) beforeLock 0
      NOTIFIES sun.nio.ch.FileChannelImpl.tryLock(long,long,boolean) beforeLock 0
      NOTIFIES java.io.FileOutputStream.open(String,boolean) beforeOpenOutput 1 2
      NOTIFIES java.io.RandomAccessFile.open(String,int) beforeOpenRandomAccess 1 2
      NOTIFIES java.io.UnixFileSystem.createFileExclusively(String) beforeCreate 1
      REPLACES java.io.UnixFileSystem.delete(File) isEntryChangeDenied 1
      REPLACES java.io.UnixFileSystem.createDirectory(File) isCreationDenied 1
      REPLACES java.io.UnixFileSystem.rename(File,File) isEntryChangeDenied 1
      REPLACES java.io.UnixFileSystem.rename(File,File) isEntryChangeDenied 2
      REPLACES java.io.UnixFileSystem.setPermission(File,int,boolean,boolean) isChangeDenied 1
      REPLACES java.io.UnixFileSystem.setLastModifiedTime(File,long) isChangeDenied 1
      REPLACES java.io.UnixFileSystem.setReadOnly(File) isChangeDenied 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.open(UnixPath,int,int) beforeOpen 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.unlink(UnixPath) checkEntryChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.chmod(UnixPath,int) checkChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rmdir(UnixPath) checkEntryChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.mkdir(UnixPath,int) beforeCreate 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.link(UnixPath,UnixPath) checkEntryChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.link(UnixPath,UnixPath) beforeCreate 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.symlink(byte[],UnixPath) beforeCreate 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rename(UnixPath,UnixPath) checkEntryChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rename(UnixPath,UnixPath) checkEntryChange 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.mknod(UnixPath,int,long) beforeCreate 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.chown(UnixPath,int,int) checkChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.lchown(UnixPath,int,int) checkEntryChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.fchmodat(int,UnixPath,int,int) checkEntryChange 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.utimensat(int,UnixPath,long,long,int) checkChange 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.futimens(int,long,long) checkOpenFileChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.fchmod(int,int) checkOpenFileChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.fchown(int,int,int) checkOpenFileChange 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.openat(int,byte[],int,int) beforeOpenAt 0 1 2
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.unlinkat(int,byte[],int) checkEntryChangeAt 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.renameat(int,byte[],int,byte[]) checkEntryChangeAt 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.renameat(int,byte[],int,byte[]) checkEntryChangeAt 2 3
      # Removals and renames, once the lines above have allowed them.
      NOTIFIES java.io.UnixFileSystem.delete(File) beforeRemove 1
      NOTIFIES java.io.UnixFileSystem.rename(File,File) beforeRename 1 2
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.unlink(UnixPath) beforeRemove 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rmdir(UnixPath) beforeRemove 0
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.unlinkat(int,byte[],int) beforeRemoveAt 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.rename(UnixPath,UnixPath) beforeRename 0 1
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.renameat(int,byte[],int,byte[]) beforeRenameAt 0 1 2 3
      # Memory-mapped files.
      NOTIFIES sun.nio.ch.UnixFileDispatcherImpl.map(FileDescriptor,int,long,long,boolean) beforeMap 1 2 3 5
      REPLACES java.nio.MappedMemoryUtils.force(FileDescriptor,long,boolean,long,long) msync 1 4 6
      # The JDK remembers one folder for temporary files; each process has its own.
      RETURNS_IF_NON_NULL java.io.File$TempDirectory.location() temporaryFolder
      REPLACES_ARGUMENT java.nio.file.TempFileHelper.create(Path,String,String,boolean,FileAttribute[]) temporaryFolderOr 0
      # Calls that take virtual time if a node makes them in a loop.
      NOTIFIES java.io.File.isInvalid() chargeCall
      NOTIFIES sun.nio.fs.UnixNativeDispatcher.copyToNativeBuffer(UnixPath) chargeCall
      # Real paths, which depend on the other simulations on the host.
      RETURNS_IF_NON_NULL java.io.UnixFileSystem.canonicalize(String) canonicalPath 1
      RETURNS_IF_NON_NULL sun.nio.fs.UnixPath.toRealPath(LinkOption[]) realPath 0 1
      # Disk space, which differs between hosts.
      SIMULATED java.io.UnixFileSystem.getSpace(File,int) diskSpace
      SIMULATED sun.nio.fs.UnixFileStore.getTotalSpace() diskSpace
      SIMULATED sun.nio.fs.UnixFileStore.getUsableSpace() diskSpace
      SIMULATED sun.nio.fs.UnixFileStore.getUnallocatedSpace() diskSpace
      # Features that block in native code, which would halt the simulation.
      NOTIFIES sun.nio.fs.LinuxFileSystem.newWatchService() refuseWatch
      NOTIFIES sun.nio.fs.UnixFileSystemProvider.newAsynchronousFileChannel(Path,Set,ExecutorService,FileAttribute[]) refuseAsynchronous
      """;

  private FilePatch() {}
}
