// Control messages, and timeouts of Unix sockets.
#include "show.h"

static void set(int file, int level, int name, int value) { SHOW(setsockopt(file, level, name, &value, sizeof value)); }

// Sends a byte with two control messages, each of which holds an int.
static void send_two(int file, int level, int first_type, int first, int second_type, int second) {
    struct { size_t length; int level, type, value; } control[] = {
        {CMSG_LEN(sizeof(int)), level, first_type, first}, {CMSG_LEN(sizeof(int)), level, second_type, second}};
    struct msghdr message = {0, 0, &(struct iovec) {"x", 1}, 1, control, sizeof control};
    SHOW(sendmsg(file, &message, 0));
}

static void receive(int file, int room) {
    long control[32];
    char byte;
    struct msghdr message = {0, 0, &(struct iovec) {&byte, 1}, 1, room ? control : 0, room};
    SHOW(recvmsg(file, &message, 0)); SHOW(message.msg_flags); SHOW(message.msg_controllen);
    for (struct cmsghdr *each = CMSG_FIRSTHDR(&message); each; each = CMSG_NXTHDR(&message, each)) {
        printf("level %d, type %d, length %zu:", each->cmsg_level, each->cmsg_type, each->cmsg_len);
        for (int i = 0; each->cmsg_level != SOL_SOCKET && CMSG_LEN(i) < each->cmsg_len; i++) printf(" %d", CMSG_DATA(each)[i]);
        puts("");
    }
}

int main(void) {
    int udp = socket(AF_INET, SOCK_DGRAM, 0), pair[2], rooms[] = {0, 15, 16, 20, 32, 50, 256};
    take_port(udp, 0); dial(udp, port_of(udp));
    set(udp, IPPROTO_IP, IP_PKTINFO, 1); set(udp, IPPROTO_IP, IP_RECVTTL, 1); set(udp, IPPROTO_IP, IP_RECVTOS, 1);
    set(udp, IPPROTO_IP, IP_TTL, 9); write(udp, "x", 1); receive(udp, 256);
    send_two(udp, IPPROTO_IP, IP_TTL, 256, IP_TOS, 0);
    socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
    for (int i = 0; i < sizeof rooms / sizeof *rooms; i++) {
        send_two(udp, IPPROTO_IP, IP_TTL, 7, IP_TOS, 16); receive(udp, rooms[i]);
        send_two(pair[0], SOL_SOCKET, SCM_RIGHTS, udp, SCM_RIGHTS, 1); receive(pair[1], rooms[i]);
    }

    struct timeval timeout = {0, 20000};
    SHOW(setsockopt(pair[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout)); SHOW(read(pair[0], rooms, 1));
    SHOW(setsockopt(pair[0], SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout));
    SHOW(write(pair[0], calloc(1, 1 << 24), 1 << 24) < 1 << 24);
    set(pair[0], IPPROTO_TCP, TCP_NODELAY, 1);
    return 0;
}
