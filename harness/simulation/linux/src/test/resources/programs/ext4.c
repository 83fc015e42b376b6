// Calls that tmpfs, which holds the data directories, answers differently from a disk's file system.
#include "show.h"
#include <sys/mman.h>

static char data[8192] __attribute__((aligned(4096)));

static void show_file(int file) {
    char text[16] = "";
    long length = pread(file, text, sizeof text - 1, 0);
    for (int i = 0; i < length; i++) if (!text[i]) text[i] = '.';
    printf("%ld bytes: %s\n", lseek(file, 0, SEEK_END), text);
}

int main(void) {
    int file = open("zeroed", O_CREAT | O_RDWR, 0600);
    write(file, "0123456789", 10);
    SHOW(fallocate(file, FALLOC_FL_ZERO_RANGE, 1, 2)); show_file(file);
    SHOW(fallocate(file, FALLOC_FL_ZERO_RANGE | FALLOC_FL_KEEP_SIZE, 9, 5)); show_file(file);
    SHOW(fallocate(file, FALLOC_FL_ZERO_RANGE, 7, 5)); show_file(file);
    SHOW(fallocate(file, FALLOC_FL_ZERO_RANGE, 0, 0));
    SHOW(fallocate(open("zeroed", O_RDONLY), FALLOC_FL_ZERO_RANGE, 0, 1));

    char *memory = mmap(0, 8192, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    SHOW(msync(memory, 1, MS_SYNC)); SHOW(msync(memory + 1, 1, MS_SYNC)); SHOW(msync(memory, 1, MS_SYNC | MS_ASYNC));
    munmap(memory + 4096, 4096); SHOW(msync(memory, 8192, MS_SYNC));

    SHOW(fcntl(file, F_SETFL, O_DIRECT)); SHOW(pread(file, data, 5, 0)); SHOW(pread(file, data, 4096, 0));
    SHOW(pread(file, data, 4096, 12)); SHOW(fcntl(file, F_SETFL, 0)); SHOW(pread(file, data, 5, 0));

    file = DO(open("direct", O_CREAT | O_RDWR | O_DIRECT, 0600));
    SHOW(write(file, data, 4096)); SHOW(write(file, data, 100)); SHOW(write(file, data + 1, 4096));
    SHOW(pwrite(file, data, 4096, 1)); SHOW(write(file, data + 1, 0));
    struct iovec parts[] = {{data, 4096}, {data, 100}};
    SHOW(writev(file, parts, 1)); SHOW(writev(file, parts + 1, 1));
    lseek(file, 1, SEEK_SET); SHOW(read(file, data, 4096));
    return 0;
}
