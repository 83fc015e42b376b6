/* Starts the etcd at the path ETCD. With -DBROKEN=1, each start gets an empty data directory. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int main(int count, char **arguments) {
  static const char flag[] = "--data-dir=";
  char changed[4096];
  for (int i = 1; BROKEN && i < count; i++) {
    if (strncmp(arguments[i], flag, strlen(flag))) continue;
    int start = 0;
    mkdir(arguments[i] + strlen(flag), 0700);
    do snprintf(changed, sizeof changed, "%s/%d", arguments[i], ++start);
    while (mkdir(changed + strlen(flag), 0700) && errno == EEXIST);
    arguments[i] = changed;
  }
  return execv(ETCD, arguments);
}
