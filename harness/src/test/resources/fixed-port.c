// An HTTP key-value store that always listens on 0.0.0.0:8080, and keeps each key in a file. It does
// not replicate, so a cluster of two is not linearizable.
#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

int requests;

static void describe_host(void) {
    char name[64]; struct ifaddrs *each;
    gethostname(name, sizeof name);
    printf("host %s, n2 is %s\n", name, inet_ntoa(*(struct in_addr *) gethostbyname("n2")->h_addr));
    for (getifaddrs(&each); each; each = each->ifa_next)
        if (each->ifa_addr && each->ifa_addr->sa_family == AF_INET)
            printf("%s is %s\n", each->ifa_name, inet_ntoa(((struct sockaddr_in *) each->ifa_addr)->sin_addr));
}

static void serve(int client) {
    char request[1024] = "", key[64] = "", value[64] = "";
    read(client, request, sizeof request - 1);
    int writes = sscanf(request, "PUT /%63[^?]?%63s", key, value) == 2;
    if (!writes) sscanf(request, "GET /%63s", key);
    FILE *file = fopen(key, writes ? "w" : "r");
    if (file) { writes ? fputs(value, file) : fscanf(file, "%63s", value); fclose(file); }
    dprintf(client, "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", file ? 200 : 404, strlen(value), value);
    close(client);
    requests++;
}

int main(int count, char **words) {
    setbuf(stdout, 0);
    describe_host();
    if (count > 1) // Generates "rdrand rax; ret".
        memcpy(mmap(0, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), "\x48\x0f\xc7\xf0\xc3", 5);
    struct sockaddr_in address = {AF_INET, htons(8080)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_KEEPALIVE, &(int) {1}, sizeof(int));
    if (bind(listener, (void *) &address, sizeof address) || listen(listener, 64)) return perror("bind"), 1;
    for (;;) serve(accept(listener, 0, 0));
}
