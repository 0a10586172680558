// The programs of traffic.yaml. It is linked statically, once with glibc and once with musl.
//   probe lookup NAME FILE   resolves NAME five times a second, and logs 20 kB each time. Appends "START_MILLIS MILLIS ERROR" to FILE.
//   probe echo               returns what it receives on port 8080, over TCP and UDP. Accepts an HTTP request as a WebSocket upgrade.
#include <netdb.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

static long long millis(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

// Each lookup has its own process, so that a lost query does not delay the next one.
static int lookup(const char *name, const char *file) {
  for (;; usleep(200000)) {
    if (fork() == 0) {
      struct addrinfo *found;
      long long start = millis();
      int error = getaddrinfo(name, NULL, NULL, &found);
      FILE *results = fopen(file, "a");
      fprintf(results, "%lld %lld %d\n", start, millis() - start, error);
      _exit(fclose(results));
    }
    for (int line = 0; line < 20; line++) printf("%0999d\n", line);
    fflush(stdout);
  }
}

static int bound(int type) {
  struct sockaddr_in6 address = {.sin6_family = AF_INET6, .sin6_port = htons(8080)};
  int descriptor = socket(AF_INET6, type, 0);
  if (bind(descriptor, (struct sockaddr *)&address, sizeof address) != 0) _exit(1);
  return descriptor;
}

static int converse(int connection) {
  static const char upgrade[] = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n";
  char bytes[4096];
  for (ssize_t length; (length = read(connection, bytes, sizeof bytes)) > 0;) {
    int isRequest = length > 4 && memcmp(bytes, "GET ", 4) == 0;
    if (write(connection, isRequest ? upgrade : bytes, isRequest ? sizeof upgrade - 1 : (size_t)length) < 0) return 1;
  }
  return 0;
}

static int echo(void) {
  if (fork() == 0) {
    for (int datagrams = bound(SOCK_DGRAM);;) {
      char bytes[512];
      struct sockaddr_in6 from;
      socklen_t size = sizeof from;
      ssize_t length = recvfrom(datagrams, bytes, sizeof bytes, 0, (struct sockaddr *)&from, &size);
      if (length > 0) sendto(datagrams, bytes, length, 0, (struct sockaddr *)&from, size);
    }
  }
  int listener = bound(SOCK_STREAM);
  listen(listener, 128);
  for (;;) {
    int connection = accept(listener, NULL, NULL);
    if (fork() == 0) _exit(converse(connection));
    close(connection);
  }
}

int main(int count, char **arguments) {
  signal(SIGCHLD, SIG_IGN);
  return count == 4 ? lookup(arguments[2], arguments[3]) : echo();
}
