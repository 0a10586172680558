package io.kvorum.site.install;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.model.OperatorError;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.model.release.RemoveAfter;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.site.node.Installation;
import io.kvorum.site.node.ReleaseCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Installs or changes a service for the install script: checks, replaces the files, and restarts. Each file is replaced atomically, and
 * after an interruption the next start puts whatever has changed on trial. Used by one thread.
 */
public final class Installer {
    private static final String NODE_NAME = "K3S_NODE_NAME";

    private final InstallHost host;
    private final InstallRequest request;
    private final Service service;
    private final Installation installation;

    /** @throws OperatorError if the arguments or variables are invalid */
    public Installer(InstallHost host, List<String> arguments) throws IOException {
        this.host = host;
        this.request = InstallRequest.of(arguments, host);
        this.service = request.service();
        Map<String, String> running = (service.exists() ? request.stored() : request.next()).variables();
        this.installation = Installation.of(
                host.binary(),
                host.home(),
                service.releasesFile(),
                Path.of(running.getOrDefault(
                        ServiceDefinition.DATA_DIR,
                        host.path(NodeFile.DATA_DIRECTORY).toString())),
                Path.of(running.getOrDefault(
                        "K3S_CONFIG_FILE", NodeFile.CONFIG.path().toString())));
    }

    /**
     * @param binary the installed one, or a verified download in its directory
     * @throws OperatorError if the check fails, or the service does not start
     */
    public void install(Path binary) throws IOException, InterruptedException {
        ReleaseCheck check = check(binary);
        List<String> before = service.texts();
        boolean canRollBack = service.exists() && installation.isSetUp() && service.isActive();
        installation.rejectIfNewerThan(binary);
        installation.replace(binary, canRollBack);
        writeFiles(keepingNodeName(request.next()));
        if (!host.isOn("SKIP_ENABLE")) {
            host.info("enabling " + service.name());
            service.enable();
        }
        // The host may be unplugged right after the installation.
        host.command("sync").runOrThrow();
        if (!host.startsService()) {
            return;
        }
        if (check.has("blocked")) {
            throw new OperatorError(service.name()
                    + " was not started; correct these findings or acknowledge the settings, then run this again");
        }
        boolean isSame = binary.equals(host.binary()) && before.equals(service.texts());
        if (isSame && !host.isOn("FORCE_RESTART") && service.isActive() && !isEdited()) {
            installation.cancelRequest();
            host.info("nothing changed; %s was not restarted".formatted(service.name()));
            return;
        }
        restart(canRollBack);
        // The service manager does not wait for an agent.
        if (!request.isServer() && check.has("error")) {
            throw new OperatorError(service.name()
                    + " cannot run with this configuration; correct the errors above, then run this again");
        }
        suggestCommand();
    }

    /** Checks the binary with the next definition, before any file is replaced. A new service has nothing to protect from findings. */
    private ReleaseCheck check(Path binary) throws IOException {
        ReleaseCheck found = checkNextDefinition(binary);
        if (!found.failure().isEmpty()) {
            if (!binary.equals(host.binary())) {
                Files.deleteIfExists(binary);
            }
            throw new OperatorError("the binary does not run on this host, and %s was not changed: %s"
                    .formatted(service.name(), found.failure()));
        }
        // A tool that starts the service itself completes its configuration later.
        ReleaseCheck check = host.startsService() ? found : found.without("error .* --(server|token) is required.*");
        for (String line : check.findings()) {
            if (line.matches("(error|blocked) .*")) {
                host.err().println("[ERROR] " + line.replaceFirst("\\w+ ", ""));
            } else if (line.matches("(missing|warning) .*")) {
                host.warn(line.replaceFirst("^warning ", ""));
            }
        }
        boolean isFinal = check.has("(error|blocked) release");
        if (!isFinal && (check.objection().isEmpty() || !service.exists())) {
            return check;
        }
        // Such a tool may also write the unit itself, as it has before.
        if (!isFinal
                && !host.startsService()
                && (!service.isActive()
                        || run(binary, service.unit()).objection().isEmpty())) {
            host.info("continuing, because this script does not start %s; correct the errors above before you start it"
                    .formatted(service.name()));
            return check;
        }
        throw new OperatorError(service.name()
                + " was not changed; correct these findings or acknowledge the settings, then run this again");
    }

    /** Also for OpenRC, the definition is checked as a systemd unit, because only that names its environment file. */
    private ReleaseCheck checkNextDefinition(Path binary) throws IOException {
        Path stage = Files.createTempDirectory("k3s-install");
        var staged = new SystemdService(service.name(), stage, host);
        ServiceDefinition next = request.next();
        try {
            if (service instanceof SystemdService systemd) {
                if (Files.isDirectory(systemd.dropIns())) {
                    Files.createSymbolicLink(staged.dropIns(), systemd.dropIns());
                }
                systemd.writeAs(staged, next);
            } else {
                staged.writeAs(staged, new ServiceDefinition(next.words(), "", next.variables()));
            }
            return run(binary, staged.unit()).replacing(staged.unit(), service.unit());
        } finally {
            Directories.delete(stage);
        }
    }

    private ReleaseCheck run(Path binary, Path unit) {
        return ReleaseCheck.run(binary, unit, dataDirOf(request.next()));
    }

    /**
     * Release 1.1 names a node after its host, which would separate a renamed host from its volumes. A configured name overrides the
     * variable. A name with an ID is left alone, because that release may add the ID again.
     */
    @RemoveAfter("1.2")
    private ServiceDefinition keepingNodeName(ServiceDefinition next) {
        String dataDir =
                ServiceDefinition.flag(next.words(), "--data-dir", "-d").orElse(dataDirOf(next));
        return NodeRecord.in(Path.of(dataDir), NodeFile.NODE_NAME)
                .read()
                .map(String::strip)
                .filter(name -> !next.variables().containsKey(NODE_NAME) && !name.matches(".*-[0-9a-f]{8}"))
                .filter(name -> !name.equalsIgnoreCase(
                        host.command("uname", "-n").run().output().strip()))
                .filter(_ -> ReleaseWindow.CURRENT.isNewerThan(
                        ReleaseCheck.versionOf(host.binary(), Map.of(ServiceDefinition.DATA_DIR, dataDirOf(next)))))
                .map(name -> next.with(NODE_NAME, name))
                .orElse(next);
    }

    private String dataDirOf(ServiceDefinition definition) {
        return definition
                .variables()
                .getOrDefault(
                        ServiceDefinition.DATA_DIR,
                        host.path(NodeFile.DATA_DIRECTORY).toString());
    }

    private void writeFiles(ServiceDefinition next) throws IOException {
        if (!host.isOn("BIN_DIR_READ_ONLY")) {
            linkTools();
            writeScripts();
        }
        if (host.has("GITHUB_URL")) {
            InstallHost.write(service.releasesFile(), host.variable("GITHUB_URL", "") + "\n", "rw-------");
        }
        service.write(next);
        List<String> removed = request.stored().namesMissingFrom(next);
        if (!removed.isEmpty()) {
            host.warn("removed %s from %s; a run without arguments keeps the stored flags and variables"
                    .formatted(String.join(" ", removed), service.name()));
        }
    }

    private void linkTools() throws IOException {
        String mode = host.variable("INSTALL_K3S_SYMLINK", "");
        for (String tool : mode.equals("skip") ? List.<String>of() : List.of("kubectl", "crictl", "ctr", "etcdctl")) {
            Path link = host.binary().resolveSibling(tool);
            String other = Files.exists(link)
                    ? link.toString()
                    : host.command("sh", "-c", "command -v " + tool)
                            .run()
                            .output()
                            .strip();
            if (other.isEmpty() || mode.equals("force")) {
                AtomicFile.link(link, Path.of("k3s"));
            } else if (!Files.isSymbolicLink(link)
                    || !Files.readSymbolicLink(link).equals(Path.of("k3s"))) {
                host.info("kept the existing %s; use 'k3s %s' for the bundled one".formatted(other, tool));
            }
        }
    }

    private void writeScripts() throws IOException {
        Path bin = host.binary().resolveSibling("");
        InstallHost.write(
                bin.resolve("k3s-killall.sh"), Files.readString(host.home().resolve("lib/killall.sh")), "rwxr-xr-x");
        String header = "#!/bin/sh\nservice=%s\nbin=%s\nsystemd=%s\nenvironment=%s\n"
                .formatted(service.name(), bin, SystemdService.directoryOf(host), service.environmentFile());
        InstallHost.write(
                bin.resolve((request.isServer() ? "k3s" : service.name()) + "-uninstall.sh"),
                header + Files.readString(host.home().resolve("lib/uninstall.sh")),
                "rwxr-xr-x");
    }

    /** Returns true if the service may have started with other files. A new node records them only after its first complete start. */
    private boolean isEdited() {
        return installation.isSetUp()
                ? installation.isEdited()
                : service.status().startsWith("waiting");
    }

    private void restart(boolean canRollBack) throws InterruptedException {
        String name = service.name();
        host.info("starting " + name);
        boolean hasStarted = service.restart();
        if (!hasStarted && canRollBack && installation.returned().isEmpty()) {
            installation.rollBack("the service did not start", true);
        }
        Optional<String> returned = installation.returned().filter(_ -> canRollBack);
        if (returned.isPresent()) {
            if (service instanceof SystemdService) {
                var _ = host.command("timeout", "600", "systemctl", "start", name)
                        .run();
            }
            throw new OperatorError("%s has returned to its previous release and configuration, because %s; see its log"
                    .formatted(name, returned.get()));
        }
        if (!hasStarted) {
            throw new OperatorError("%s did not start; see: %s"
                    .formatted(
                            name,
                            service instanceof SystemdService ? "journalctl -u " + name : "/var/log/" + name + ".log"));
        }
    }

    private void suggestCommand() {
        if (request.isServer() && Files.exists(host.path(NodeFile.KUBECONFIG))) {
            host.info("%s is running; to list the nodes, run: %sk3s kubectl get nodes"
                    .formatted(service.name(), host.has("SUDO_USER") ? "sudo " : ""));
        } else if (request.isServer() && !service.status().isEmpty()) {
            host.info(service.name() + " is " + service.status());
        }
    }
}
