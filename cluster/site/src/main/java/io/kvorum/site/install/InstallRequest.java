package io.kvorum.site.install;

import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The service that a run of the install script selects, with its present and its next definition. Immutable. */
record InstallRequest(Service service, ServiceDefinition stored, ServiceDefinition next) {
    /** @throws OperatorError if the arguments or variables are invalid */
    static InstallRequest of(List<String> arguments, InstallHost host) throws IOException {
        String exec = host.variable("INSTALL_K3S_EXEC", "");
        if (ShellWords.hasUnterminatedQuote(exec)) {
            throw new OperatorError("INSTALL_K3S_EXEC has an unterminated quote");
        }
        if (!host.variable("K3S_URL", "https://").startsWith("https://")) {
            throw new OperatorError("K3S_URL must start with https://, but is " + host.variable("K3S_URL", ""));
        }
        List<String> words = new ArrayList<>(ShellWords.split(exec));
        words.addAll(arguments);
        if (words.equals(List.of(""))) {
            words.clear();
        }
        Optional<Service> kept = words.isEmpty() ? installedService(host) : Optional.empty();
        if (kept.isEmpty() && (words.isEmpty() || words.getFirst().startsWith("-"))) {
            words.addFirst(host.has("K3S_URL") ? "agent" : "server");
        }
        if (kept.isEmpty() && !words.getFirst().matches("server|agent")) {
            throw new OperatorError("the first argument must be server, agent or a flag");
        }
        Service service = kept.orElseGet(() -> Service.named(nameOf(words.getFirst(), host), host));
        ServiceDefinition stored = service.exists() ? service.read() : ServiceDefinition.NONE;
        ServiceDefinition next = stored.updated(words, host.variables())
                .with("KVORUM_RELEASES_FILE", service.releasesFile().toString());
        if (next.role().isEmpty()) {
            throw new OperatorError(
                    "%s has no command of k3s to keep; pass server or agent with all flags".formatted(service.unit()));
        }
        var request = new InstallRequest(service, stored, next);
        if (host.startsService() && !service.exists()) {
            request.checkNewService(host);
        }
        return request;
    }

    private static String nameOf(String role, InstallHost host) {
        return host.has("INSTALL_K3S_NAME")
                ? "k3s-" + host.variable("INSTALL_K3S_NAME", "")
                : role.equals("server") ? "k3s" : "k3s-agent";
    }

    /** Selects the service for a run without arguments. A new {@code K3S_URL} asks for an agent, as in K3s. */
    private static Optional<Service> installedService(InstallHost host) throws IOException {
        if (host.has("INSTALL_K3S_NAME")) {
            return Optional.of(Service.named(nameOf("", host), host)).filter(Service::exists);
        }
        String url = host.variable("K3S_URL", "");
        List<Service> found = Service.installed(host).stream()
                .filter(each -> url.isEmpty()
                        || each.name().equals("k3s-agent")
                        || url.equals(each.read().variables().get("K3S_URL")))
                .toList();
        List<Service> candidates =
                found.size() > 1 ? found.stream().filter(Service::isActive).toList() : found;
        if (found.size() > 1 && candidates.size() != 1) {
            throw new OperatorError(
                    "this host has the services %s; select one with INSTALL_K3S_NAME, or pass its command and flags"
                            .formatted(found.stream().map(Service::name).toList()));
        }
        return candidates.stream().findFirst();
    }

    boolean isServer() {
        return next.role().orElseThrow().equals("server");
    }

    private void checkNewService(InstallHost host) {
        if (!isServer()
                && !host.has("K3S_URL")
                && !hasFlag("--server", "-s")
                && Files.notExists(host.path(NodeFile.CONFIG))
                && Files.notExists(host.path(NodeFile.CONFIG_DIRECTORY))) {
            throw new OperatorError("an agent needs a server: set K3S_URL, or pass --server https://HOST:6443");
        }
        // A server and an agent cannot share a data directory.
        Service other = Service.named(isServer() ? "k3s-agent" : "k3s", host);
        boolean mayHaveOwnDirectory = host.has("INSTALL_K3S_NAME")
                || host.has(ServiceDefinition.DATA_DIR)
                || host.has("K3S_CONFIG_FILE")
                || hasFlag("--data-dir", "-d")
                || hasFlag("--config", "-c")
                || other.texts().toString().matches("(?s).*(data-dir|K3S_DATA_DIR).*");
        if (other.exists() && !mayHaveOwnDirectory && other.isActive()) {
            throw new OperatorError(
                    "this host runs %1$s, so %2$s was not installed. To upgrade %1$s, run this without arguments and K3S_URL. To change the host's role, first run %1$s-uninstall.sh"
                            .formatted(other.name(), service.name()));
        }
    }

    private boolean hasFlag(String name, String shortName) {
        return ServiceDefinition.flag(next.words(), name, shortName).isPresent();
    }
}
