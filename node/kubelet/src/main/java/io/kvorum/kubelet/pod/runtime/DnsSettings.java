package io.kvorum.kubelet.pod.runtime;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodDNSConfig;
import io.fabric8.kubernetes.api.model.PodDNSConfigOption;
import io.kvorum.cri.runtime.DNSConfig;
import io.kvorum.kubelet.config.KubeletConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The contents of a pod's resolv.conf. Pure, except for {@link #ofMachine}. */
public record DnsSettings(List<String> servers, List<String> searches, List<String> options) {
    private static final int MAX_SERVERS = 3;

    public static DnsSettings of(Pod pod, KubeletConfig.PodDns cluster, DnsSettings machine) {
        boolean hostNetwork = Boolean.TRUE.equals(pod.getSpec().getHostNetwork());
        String policy = Optional.ofNullable(pod.getSpec().getDnsPolicy()).orElse("ClusterFirst");
        boolean clusterFirst =
                policy.equals("ClusterFirstWithHostNet") || (policy.equals("ClusterFirst") && !hostNetwork);
        DnsSettings base;
        if (policy.equals("None")) {
            base = new DnsSettings(List.of(), List.of(), List.of());
        } else if (clusterFirst && !cluster.servers().isEmpty()) {
            String domain = cluster.domain();
            List<String> searches = joined(
                    List.of(pod.getMetadata().getNamespace() + ".svc." + domain, "svc." + domain, domain),
                    machine.searches);

            base = new DnsSettings(cluster.servers(), searches, List.of("ndots:5"));
        } else {
            base = machine;
        }
        return pod.getSpec().getDnsConfig() == null
                ? base
                : base.plus(pod.getSpec().getDnsConfig());
    }

    private DnsSettings plus(PodDNSConfig own) {
        List<String> allServers = joined(servers, own.getNameservers());
        List<String> allOptions = new ArrayList<>(options);
        for (PodDNSConfigOption option : Optional.ofNullable(own.getOptions()).orElse(List.of())) {
            set(
                    allOptions,
                    option.getValue() == null || option.getValue().isEmpty()
                            ? option.getName()
                            : option.getName() + ":" + option.getValue());
        }
        return new DnsSettings(allServers, joined(searches, own.getSearches()), allOptions);
    }

    private static List<String> joined(List<String> first, List<String> second) {
        List<String> all = new ArrayList<>(first);
        Optional.ofNullable(second).orElse(List.of()).stream()
                .filter(each -> !all.contains(each))
                .forEach(all::add);
        return all;
    }

    /** Reads the host's resolv.conf, without loopback servers, which a pod cannot reach. */
    public static DnsSettings ofMachine(String resolvConf) {
        List<String> servers = new ArrayList<>();
        List<String> searches = List.of();
        List<String> options = new ArrayList<>();
        try {
            for (String line : Files.readAllLines(Path.of(resolvConf), StandardCharsets.ISO_8859_1)) {
                List<String> words = Arrays.asList(line.strip().split("\\s+"));
                switch (words.getFirst()) {
                    case "nameserver" -> {
                        if (words.size() > 1 && !words.get(1).startsWith("127.")) {
                            servers.add(words.get(1));
                        }
                    }
                    case "search" -> searches = domains(words.subList(1, words.size()));
                    case "options" -> words.stream().skip(1).forEach(option -> set(options, option));
                    default -> {
                        // Ignores comments and unknown keywords.
                    }
                }
            }
        } catch (IOException none) {
            return new DnsSettings(List.of(), List.of(), List.of());
        }
        return new DnsSettings(servers.stream().distinct().toList(), searches, options);
    }

    /** systemd-resolved writes a single dot for an empty list, with which musl 1.2.3 resolves no full name. */
    private static List<String> domains(List<String> words) {
        return words.stream()
                .map(word -> word.endsWith(".") ? word.substring(0, word.length() - 1) : word)
                .filter(domain -> !domain.isEmpty())
                .distinct()
                .toList();
    }

    /** Replaces an option of the same name. */
    private static void set(List<String> options, String option) {
        options.removeIf(known -> known.split(":", 2)[0].equals(option.split(":", 2)[0]));
        options.add(option);
    }

    /** The warning for name servers that the resolver cannot use. */
    public Optional<String> omission() {
        return servers.size() <= MAX_SERVERS
                ? Optional.empty()
                : Optional.of(
                        "Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is: "
                                + String.join(" ", servers.subList(0, MAX_SERVERS)));
    }

    DNSConfig toCri() {
        return DNSConfig.newBuilder()
                .addAllServers(servers.stream().limit(MAX_SERVERS).toList())
                .addAllSearches(searches)
                .addAllOptions(options)
                .build();
    }
}
