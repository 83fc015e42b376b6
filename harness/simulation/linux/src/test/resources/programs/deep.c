// A directory whose path is longer than PATH_MAX.
#include "show.h"
#include <dirent.h>

int main(void) {
    char name[201] = "";
    struct dirent **entries;
    memset(name, 'd', 200);
    for (int i = 0; i < 25; i++) { mkdir(name, 0700); chdir(name); }
    int file = DO(creat("file", 0600));
    SHOW(write(file, "x", 1)); SHOW(fsync(file)); SHOW(ftruncate(file, 0)); SHOW(scandir(".", &entries, 0, 0));
    SHOW(unlink("file"));
    for (int i = 0; i < 25; i++) { chdir(".."); rmdir(name); }
    SHOW(scandir(".", &entries, 0, 0));
    return 0;
}
