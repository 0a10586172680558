package io.kvorum.site.install;

import io.kvorum.files.Directories;
import io.kvorum.files.FileDamage;
import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A systemd unit with its environment file. Used by one thread. */
record SystemdService(String name, Path directory, InstallHost host) implements Service {
    private static final Duration SLOW_START = Duration.ofSeconds(45);

    static boolean isRunning(InstallHost host) {
        return Files.isDirectory(host.path("/run/systemd/system"));
    }

    static Path directoryOf(InstallHost host) {
        return Path.of(host.variable(
                "INSTALL_K3S_SYSTEMD_DIR", host.path("/etc/systemd/system").toString()));
    }

    @Override
    public Path unit() {
        return directory.resolve(name + ".service");
    }

    @Override
    public Path environmentFile() {
        return Path.of(unit() + ".env");
    }

    Path dropIns() {
        return Path.of(unit() + ".d");
    }

    @Override
    public ServiceDefinition read() {
        String command = "ExecStart=\\S*/(k3s|kvorum)\\s+";
        String text =
                lines(unit(), command + ".*").reduce("", (_, later) -> later).replaceFirst(command, "");
        List<String> words = ShellWords.split(text.replace("%%", "%").replace("$$", "$"));
        return new ServiceDefinition(words, text, ShellWords.variables(texts().getLast()));
    }

    private static Stream<String> lines(Path file, String pattern) {
        return FileDamage.text(file)
                .orElse("")
                .replaceAll("(?m)^[ \\t]*[#;].*\\n", "")
                .replace("\\\n", " ")
                .lines()
                .filter(line -> line.matches(pattern));
    }

    @Override
    public void write(ServiceDefinition definition) throws IOException {
        writeAs(this, definition);
        for (String file : Directories.names(dropIns())) {
            if (definition.storedText().isEmpty()
                    && definition.words().size() > 1
                    && file.endsWith(".conf")
                    && lines(dropIns().resolve(file), "ExecStart=\\S.*")
                            .findAny()
                            .isPresent()) {
                host.warn(
                        "%s overrides the command, so these flags have no effect; add them there or to /etc/rancher/k3s/config.yaml"
                                .formatted(dropIns().resolve(file)));
            }
        }
    }

    /** Writes the files of the target. With the stored words, it also keeps this unit's type and variables. */
    void writeAs(SystemdService target, ServiceDefinition definition) throws IOException {
        boolean isKept = !definition.storedText().isEmpty();
        String usualType = definition.role().orElseThrow().equals("server") ? "notify" : "exec";
        String type = host.variable(
                "INSTALL_K3S_TYPE",
                lines(unit(), "Type=[a-z-]+")
                        .filter(_ -> isKept)
                        .map(line -> line.substring("Type=".length()))
                        .reduce(usualType, (_, later) -> later));
        if (!type.matches("[a-z-]+")) {
            throw new OperatorError("INSTALL_K3S_TYPE must be exec or notify, not " + type);
        }
        String ownVariables = lines(unit(), "Environment(File)?=.*")
                .filter(line -> isKept
                        && !line.endsWith("/%N")
                        && !line.endsWith(environmentFile().toString()))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
        String command = isKept
                ? definition.storedText()
                : definition.words().stream().map(SystemdService::commandWord).collect(Collectors.joining());
        var variables = new StringBuilder();
        new TreeMap<>(definition.variables())
                .forEach((key, value) -> variables.append(key + "=" + quote(value) + "\n"));
        Files.createDirectories(target.dropIns());
        InstallHost.write(target.environmentFile(), variables.toString(), "rw-------");
        InstallHost.write(target.unit(), unitText(type, target.environmentFile(), ownVariables, command), "rw-r--r--");
    }

    private String unitText(String type, Path environmentFile, String ownVariables, String command) {
        return """
            [Unit]
            Description=Kvorum, a highly available Kubernetes for the edge
            # At shutdown the service stops its pods, which needs the network and D-Bus. At boot it waits for its address by itself.
            After=network.target dbus.service

            [Install]
            WantedBy=multi-user.target

            [Service]
            Type=%s
            EnvironmentFile=-/etc/default/%%N
            EnvironmentFile=-/etc/sysconfig/%%N
            EnvironmentFile=-%s
            %sKillMode=process
            Delegate=yes
            User=root
            LimitNOFILE=1048576
            LimitNPROC=infinity
            # No core files, unless a process raises its own limit: a crash loop would fill the disk.
            LimitCORE=0:infinity
            TasksMax=infinity
            TimeoutStartSec=0
            NotifyAccess=main
            Restart=always
            RestartSec=5s
            # The JVM exits with this status on SIGTERM.
            SuccessExitStatus=143
            ExecStartPre=-/sbin/modprobe br_netfilter
            ExecStartPre=-/sbin/modprobe overlay
            ExecStart=%s %s
            """.formatted(type, environmentFile, ownVariables, host.binary(), command);
    }

    private static String commandWord(String word) {
        return quote(word).replaceAll("[$%]", "$0$0").replace("\n", "\\n").replace("\r", "\\r") + " ";
    }

    private static String quote(String text) {
        return '"' + text.replaceAll("[\\\\\"]", "\\\\$0") + '"';
    }

    @Override
    public void enable() {
        if (isRunning(host)) {
            host.command("systemctl", "daemon-reload").runOrThrow();
        }
        host.command("systemctl", "enable", "-q", unit().toString()).runOrThrow();
    }

    @Override
    public boolean isActive() {
        return host.command("systemctl", "is-active", "-q", name).run().succeeded();
    }

    @Override
    public boolean restart() throws InterruptedException {
        long startNanos = System.nanoTime();
        var isReported = new AtomicBoolean();
        boolean hasStarted = host.command("systemctl", "restart", name).stream(host.out()::println, () -> {
                    if (System.nanoTime() - startNanos > SLOW_START.toNanos() && !isReported.getAndSet(true)) {
                        host.info(name + " is still starting; the end of its log is:\n" + endOfLog());
                    }
                })
                .succeeded();
        if (!hasStarted) {
            host.err().println(endOfLog());
        }
        return hasStarted;
    }

    private String endOfLog() {
        String unit = "_SYSTEMD_UNIT=" + name + ".service";
        return host.command("journalctl", "-qn3", "-ocat", unit, "SYSLOG_IDENTIFIER=k3s")
                .run()
                .output()
                .strip();
    }

    @Override
    public String status() {
        return host.command("systemctl", "show", "-pStatusText", "--value", name)
                .run()
                .output()
                .strip();
    }
}
