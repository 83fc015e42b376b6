// Appends to the files "write", "writev" and "copy", which have 4090 bytes each, on a full disk.
#include "show.h"

int main(void) {
    int file = open("write", O_WRONLY | O_APPEND);
    SHOW(write(file, "ab", 2)); SHOW(write(file, "cdefgh", 6)); SHOW(write(file, "gh", 2));
    struct iovec parts[] = {{"abcd", 4}, {"efgh", 4}};
    file = open("writev", O_WRONLY);
    SHOW(pwritev(file, parts, 2, 4090)); SHOW(pwrite(file, "a", 1, 0));
    int source = open("write", O_RDONLY);
    file = open("copy", O_WRONLY); lseek(file, 0, SEEK_END);
    SHOW(copy_file_range(source, 0, file, 0, 100, 0));
    SHOW(mkdir("write", 0700)); SHOW(mkdir("new", 0700));
    return 0;
}
