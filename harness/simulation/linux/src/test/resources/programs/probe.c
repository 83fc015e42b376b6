// Asks for a call that the simulator refuses, then serves argv[1] requests, and crashes.
#include "show.h"

int main(int count, char **arguments) {
    int ends[2]; char byte;
    syscall(SYS_io_uring_setup, 0, 0);
    join(ends);
    for (int i = atoi(arguments[1]); i > 0; i--) { write(ends[0], "x", 1); read(ends[1], &byte, 1); }
    sleep(1);
    abort();
}
