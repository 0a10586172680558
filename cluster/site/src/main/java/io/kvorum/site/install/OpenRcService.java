package io.kvorum.site.install;

import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An OpenRC script with its environment file. Used by one thread. */
record OpenRcService(String name, InstallHost host) implements Service {
    private static final Pattern COMMAND_ARGS = Pattern.compile("(?ms)^command_args=\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    @Override
    public Path unit() {
        return host.path("/etc/init.d/" + name);
    }

    @Override
    public Path environmentFile() {
        return host.path(NodeFile.CONFIG).resolveSibling(name + ".env");
    }

    /** OpenRC evaluates the words twice: when it reads the script, and when it starts the service. K3s ends them with redirections. */
    @Override
    public ServiceDefinition read() {
        String text = COMMAND_ARGS
                .matcher(texts().getFirst())
                .results()
                .map(line -> line.group(1))
                .reduce("", (_, later) -> later);
        List<String> words = ShellWords.split(ShellWords.split('"' + text + '"').getFirst()).stream()
                .takeWhile(word -> !word.matches("\\d?>.*"))
                .toList();
        return new ServiceDefinition(words, text, ShellWords.variables(texts().getLast()));
    }

    @Override
    public void write(ServiceDefinition definition) throws IOException {
        String command = definition.storedText().isEmpty()
                ? definition.words().stream()
                        .map(word -> ShellWords.quote(word).replaceAll("[\\\\\"$`]", "\\\\$0") + " ")
                        .collect(Collectors.joining())
                : definition.storedText();
        var variables = new StringBuilder();
        new TreeMap<>(definition.variables())
                .forEach((key, value) -> variables.append("export " + key + "=" + ShellWords.quote(value) + "\n"));
        InstallHost.write(host.path("/etc/logrotate.d/" + name), logRotation(), "rw-r--r--");
        InstallHost.write(environmentFile(), variables.toString(), "rw-------");
        InstallHost.write(unit(), script(command), "rwxr-xr-x");
    }

    private String script(String command) {
        return """
            #!/sbin/openrc-run
            description="Kvorum, a highly available Kubernetes for the edge"
            supervisor=supervise-daemon
            command="%2$s"
            command_args="%3$s"
            output_log=/var/log/%1$s.log
            error_log=/var/log/%1$s.log
            pidfile=/run/%1$s.pid
            respawn_delay=5
            respawn_max=0
            # At shutdown the service stops its pods. For longer shutdown periods, set retry in /etc/conf.d/%1$s.
            retry="${retry:-TERM/300/KILL/10}"
            set -o allexport
            [ ! -f %4$s ] || . %4$s
            set +o allexport

            depend() {
              after network-online
              want cgroups
            }

            start_pre() {
              modprobe -qa br_netfilter overlay vxlan || true
              rollback=${K3S_DATA_DIR:-/var/lib/rancher/k3s}/rollback/%1$s/rollback.sh
              [ ! -e "$rollback" ] || sh "$rollback" start >>/var/log/%1$s.log 2>&1 || true
            }
            """.formatted(name, host.binary(), command, environmentFile());
    }

    private String logRotation() {
        return """
            /var/log/%s.log {
              missingok
              notifempty
              copytruncate
              size 10M
              rotate 4
            }
            """.formatted(name);
    }

    @Override
    public void enable() {
        host.command("rc-update", "-q", "add", name, "default").runOrThrow();
    }

    @Override
    public boolean isActive() {
        return host.command("rc-service", "-q", name, "status").run().succeeded();
    }

    @Override
    public boolean restart() throws InterruptedException {
        return host.command("rc-service", name, "restart").stream(host.out()::println)
                .succeeded();
    }

    @Override
    public String status() {
        return "";
    }
}
