package io.kvorum.e2e.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.isolation.NameHolder.Action;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Passes one node name between hosts in a seeded sequence. After each action, an application on another node serves and its backup
 * restores, and no host can read a marker of that application or of another holder.
 */
@Tag("isolation")
class BystanderSequenceTest {
    private static final long SEED = Long.getLong("test.seed", new Random().nextInt(Integer.MAX_VALUE));

    /** Replaces the random sequence, for example {@code JOIN_HOSTILE,JOIN_SERVER}. */
    private static final String ACTIONS = System.getProperty("site.actions", "");

    private static final String NAME = HolderSite.NAME;

    @RegisterExtension
    private final Lab lab = new Lab("holder", "10.141.1", 6);

    private final HolderSite site = new HolderSite(lab);
    private final FormerHolders formerHolders = new FormerHolders(site);
    private final List<String> violations = new ArrayList<>();
    private NameHolder holder = NameHolder.NONE;

    /** Counts the holders, and is part of each one's marker. */
    private int number;

    /** The holder's host and the spare one. */
    private List<String> hosts = List.of("h4", "h5");

    @Test
    void noHolderOfANameReachesAnothersData() {
        List<Action> actions = ACTIONS.isEmpty()
                ? NameHolder.sequence(new Random(SEED), Integer.getInteger("site.steps", 10))
                : Stream.of(ACTIONS.split(",")).map(Action::valueOf).toList();
        System.out.printf("./dev test hostile-input --only sequence --seed %d: %s%n", SEED, actions);
        site.start();
        for (Action action : actions) {
            NameHolder next = holder.after(action).orElseThrow();
            perform(action);
            holder = next;
            List<String> found =
                    new ArrayList<>(site.violations(number, holder == NameHolder.AGENT || holder == NameHolder.SERVER));
            found.addAll(formerHolders.violations());
            System.out.printf("%s %s, holder %d (%s): %s%n", Instant.now(), action, number, holder, found);
            found.forEach(
                    violation -> violations.add("after %s by holder %d: %s".formatted(action, number, violation)));
        }
        assertThat(violations).as("violations of %s", actions).isEmpty();
    }

    private void perform(Action action) {
        String host = hosts.getFirst();
        switch (action) {
            case JOIN_AGENT, JOIN_SERVER -> {
                number++;
                site.cluster.reinstall(host);
                formerHolders.requestTokensDuring(() -> install(host, action == Action.JOIN_SERVER));
            }
            case JOIN_HOSTILE -> {
                number += holder == NameHolder.NONE ? 1 : 0;
                assertThat(formerHolders.join(holder == NameHolder.NONE ? number : -1))
                        .as("a hostile join in the state %s", holder)
                        .isEqualTo(holder == NameHolder.NONE);
            }
            case DELETE -> {
                site.cluster.reinstall(host);
                site.await("h1", "kubectl delete node --ignore-not-found " + NAME);
                site.await(
                        "h1",
                        "! kubectl get secret -n kube-system %s.node-password.k3s && [ $(etcdctl member list | wc -l) = 3 ]"
                                .formatted(NAME));
            }
            case REINSTALL -> {
                site.cluster.reinstall(host, "node");
                install(host, holder == NameHolder.SERVER);
            }
            case CLONE -> startCopy(host, hosts.getLast());
            case MOVE -> move(host, hosts.getLast());
            case REVOKE -> {
                site.await("h1", "k3s node revoke --force " + NAME);
                site.cluster.reinstall(host);
            }
            case ALLOW -> site.await("h1", "k3s node allow " + NAME);
        }
    }

    private void install(String host, boolean isServer) {
        site.join(host, isServer);
        site.storeMarker(host, number);
        if (!isServer) {
            formerHolders.keepCertificate(host, number);
        }
    }

    private void startCopy(String host, String spare) {
        site.cluster.cloneDisk(host, spare);
        site.startHolder(spare, holder == NameHolder.SERVER);
        site.cluster.awaitExit(spare, "this host's disk is a copy");
        site.cluster.reinstall(spare);
    }

    private void move(String host, String spare) {
        site.cluster.cloneDisk(host, spare);
        site.cluster.reinstall(host);
        site.startHolder(spare, holder == NameHolder.SERVER);
        hosts = hosts.reversed();
        site.awaitHolder(spare);
        site.storeMarker(spare, number);
    }
}
