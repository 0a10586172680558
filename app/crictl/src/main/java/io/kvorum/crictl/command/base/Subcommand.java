package io.kvorum.crictl.command.base;

import io.kvorum.crictl.session.EtcdPseudoContainer;
import io.kvorum.crictl.session.Failure;
import io.kvorum.crictl.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base class of commands. Flags are fields of the subclass; positional arguments are collected here. Each instance runs once. */
public abstract class Subcommand {
    public final Session session;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show help")
    void showHelp(boolean wanted) {
        // the parser records the flag
    }

    @Parameters(hidden = true)
    private @Nullable List<String> arguments;

    public Subcommand(Session session) {
        this.session = session;
    }

    public abstract void act() throws InterruptedException;

    public final List<String> arguments() {
        return arguments == null ? List.of() : arguments;
    }

    /** The IDs given; at least one is required. */
    public final List<String> ids() {
        demand(!arguments().isEmpty(), "ID cannot be empty");
        return arguments();
    }

    /** The IDs given, or else those that the flags select. */
    public final List<String> argumentsOr(Supplier<List<String>> chosen) {
        if (!arguments().isEmpty()) {
            return arguments();
        }
        List<String> found = chosen.get();
        demand(!found.isEmpty(), "No IDs provided or nothing found per filter");
        return found;
    }

    public final void demandNoArguments() {
        demand(arguments().isEmpty(), "unexpected argument \"%s\"".formatted(String.join(" ", arguments())));
    }

    public static void demand(boolean condition, String error) {
        if (!condition) {
            throw new Failure(error);
        }
    }

    /** Returns the embedded etcd if the argument is its container ID or an unambiguous prefix of that ID. */
    public final Optional<EtcdPseudoContainer> etcdNamed(String id) {
        Optional<EtcdPseudoContainer> etcd = session.etcd().filter(each -> each.isNamedBy(id));
        boolean clash = etcd.isPresent()
                && !etcd.get().id().equals(id)
                && session.settings().runtime().obstacle().isEmpty()
                && session.runtime().listContainers(Map.of()).stream()
                        .anyMatch(each -> each.getId().startsWith(id));
        demand(!clash, "more than one container has an ID that starts with " + id);
        return etcd;
    }

    public final Optional<EtcdPseudoContainer> etcdPodNamed(String id) {
        Optional<EtcdPseudoContainer> etcd = session.etcd().filter(each -> each.isPodNamedBy(id));
        boolean clash = etcd.isPresent()
                && !etcd.get().podId().equals(id)
                && session.settings().runtime().obstacle().isEmpty()
                && session.runtime().listPodSandboxes(Map.of()).stream()
                        .anyMatch(each -> each.getId().startsWith(id));
        demand(!clash, "more than one pod has an ID that starts with " + id);
        return etcd;
    }

    /** Runs the action for each ID and continues after failures. Throws one exception for all failures at the end. */
    public final void forEach(List<String> ids, OneAct act) throws InterruptedException {
        List<String> errors = new ArrayList<>();
        for (String id : ids) {
            try {
                act.on(id);
            } catch (Failure failure) {
                errors.add(failure.text());
            } catch (io.kvorum.cri.CriException failure) {
                errors.add("%s %s: %s".formatted(failure.call(), id, failure.reason()));
            }
        }
        demand(errors.isEmpty(), String.join("\n", errors));
    }

    /** An action on one container, pod or image. */
    public interface OneAct {
        void on(String id) throws InterruptedException;
    }

    public static Map<String, String> labels(List<String> given) {
        Map<String, String> labels = new TreeMap<>();
        for (String each : given) {
            String[] pair = each.split("=", -1);
            demand(pair.length == 2, "incorrectly specified label: " + each);
            labels.put(pair[0], pair[1]);
        }
        return labels;
    }

    public static Failure noSuch(String kind, String id) {
        return new Failure("no such %s: %s".formatted(kind, id));
    }
}
