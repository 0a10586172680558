/* The loads of NoisySoak that a shell cannot create. Usage: noise threads | memory MIB_PER_SECOND | connections ADDRESS PORT */
#include <arpa/inet.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

enum { MIB = 1 << 20, CONNECTIONS = 15000 };

static void *idle(void *unused) {
    for (;;) pause();
    return unused;
}

static void leak_threads(void) {
    pthread_attr_t small;
    pthread_attr_init(&small);
    pthread_attr_setstacksize(&small, 1 << 17);
    for (pthread_t thread;; usleep(2000)) pthread_create(&thread, &small, idle, NULL);
}

static void leak_memory(int rate) {
    for (;; usleep(1000000 / rate)) {
        volatile char *block = malloc(MIB);
        for (int i = 0; block && i < MIB; i += 4096) block[i] = 1;
    }
}

static void flood(const char *address, int port) {
    static int sockets[CONNECTIONS];
    struct rlimit files;
    getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
    struct sockaddr_in target = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = inet_addr(address)};
    for (int i = 0;; i = (i + 1) % CONNECTIONS, usleep(500)) {
        if (sockets[i] > 0) close(sockets[i]);
        sockets[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        connect(sockets[i], (struct sockaddr *) &target, sizeof target);
    }
}

int main(int count, char **words) {
    if (count == 2 && !strcmp(words[1], "threads")) leak_threads();
    if (count == 3 && !strcmp(words[1], "memory")) leak_memory(atoi(words[2]));
    if (count == 4 && !strcmp(words[1], "connections")) flood(words[2], atoi(words[3]));
    return 2;
}
