// Leaves unsynced changes whose paths lead to the directory argv[1], which the test made and which has "file".
#include "show.h"

int main(int argc, char **argv) {
    char *file;
    asprintf(&file, "%s/file", argv[1]);
    symlink(file, "file-link");
    open("file-link", O_WRONLY | O_TRUNC);

    mkdir("directory", 0700);
    close(creat("directory/file", 0600));
    symlink(argv[1], "link");
    printf("exchanged: %d\n", renameat2(AT_FDCWD, "directory", AT_FDCWD, "link", RENAME_EXCHANGE));
    return 0;
}
