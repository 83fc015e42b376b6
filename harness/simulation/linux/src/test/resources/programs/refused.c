// Calls that the simulator does not provide. The log must name each once, unless it is harmless.
#include "show.h"
#include <linux/futex.h>
#include <linux/rtnetlink.h>

int main(void) {
    char parameters[256] = ""; int word = 0;
    setbuf(stdout, 0);
    for (int i = 0; i < 2; i++) show_result("io_uring_setup", syscall(SYS_io_uring_setup, 1, parameters));
    show_result("userfaultfd", syscall(SYS_userfaultfd, 0));
    show_result("futex", syscall(SYS_futex, &word, FUTEX_LOCK_PI, 0, 0, 0, 0));
    show_result("socket", socket(AF_INET, SOCK_STREAM, IPPROTO_SCTP));
    int tcp = socket(AF_INET, SOCK_STREAM, 0), one = 1;
    show_result("setsockopt", setsockopt(tcp, SOL_SOCKET, SO_ZEROCOPY, &one, sizeof one));
    show_result("isatty", ioctl(tcp, TCGETS, parameters));
    show_result("ioctl", ioctl(tcp, SIOCGARP, parameters));
    write(socket(AF_NETLINK, SOCK_RAW, 0), &(struct nlmsghdr) {sizeof(struct nlmsghdr), RTM_GETNEIGH}, sizeof(struct nlmsghdr));
    setsockopt(tcp, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    setsockopt(tcp, IPPROTO_TCP, TCP_USER_TIMEOUT, &word, sizeof word);
    for (int i = 0; i < 2; i++) setsockopt(tcp, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof one);
    show_result("posix_openpt", posix_openpt(O_RDWR));
    return 0;
}
