// Extended attributes, memory locking, and the state of the clock.
#include "show.h"
#include <sys/timex.h>
#include <sys/xattr.h>

int main(void) {
    char text[256] = "";
    int fd = open("file", O_RDWR | O_CREAT, 0600);
    if (getxattr("file", "user.a", text, 1) < 0 && errno == ENODATA) { // Not every file system has them.
        SHOW(fsetxattr(fd, "user.a", "one", 3, XATTR_CREATE)); SHOW(setxattr("file", "user.a", "two", 3, XATTR_CREATE));
        SHOW(lsetxattr("file", "user.b", "2", 1, XATTR_REPLACE)); SHOW(getxattr("file", "user.a", text, 99)); puts(text);
        SHOW(flistxattr(fd, text, sizeof text)); SHOW(llistxattr("file", text, sizeof text));
        SHOW(fremovexattr(fd, "user.a")); SHOW(removexattr("file", "user.a")); SHOW(setxattr("none", "user.a", "", 0, 0));
    }
    SHOW(mlockall(MCL_FUTURE | MCL_ONFAULT)); SHOW(munlockall()); SHOW(mlockall(0)); SHOW(mlockall(MCL_ONFAULT));
    struct timex state = {0};
    DO(adjtimex(&state));
    printf("adjtimex has the time: %d\n", labs(state.time.tv_sec - time(0)) < 5);
    return 0;
}
