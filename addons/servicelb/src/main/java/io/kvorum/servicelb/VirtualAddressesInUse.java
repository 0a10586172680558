package io.kvorum.servicelb;

import io.fabric8.kubernetes.api.model.Service;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tracks the virtual IPs in the status of Services. Created before the informers start. Thread-safe. */
public final class VirtualAddressesInUse {
    private static final String IN_USE = "virtual-ip-in-use";

    private final AddressPool pool;
    private final Informer<Service> services;
    private volatile List<InetAddress> now = List.of();

    /** @param changed called after each change; must not block */
    public VirtualAddressesInUse(Informers informers, AddressPool pool, Runnable changed) {
        this.pool = pool;
        this.services = informers.of(Service.class).onChange((before, after) -> {
            if (uses(before) || uses(after)) {
                look();
                changed.run();
            }
        });
        services.addIndex(IN_USE, service -> uses(service) ? List.of(IN_USE) : List.of());
    }

    private boolean uses(@Nullable Service service) {
        return service != null && addresses(service).findAny().isPresent();
    }

    private void look() {
        now = services.byIndex(IN_USE, IN_USE).stream()
                .flatMap(this::addresses)
                .distinct()
                .map(InetAddress::ofLiteral)
                .toList();
    }

    private Stream<String> addresses(Service service) {
        return VirtualAssignment.inStatus(pool, service);
    }

    /** Returns the virtual IPs that are currently in use, without duplicates. */
    public List<InetAddress> now() {
        return now;
    }
}
