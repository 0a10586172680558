package io.kvorum.e2e.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Keeps every credential that an agent or a hostile host has had for the name, and uses them from the host h6. Not thread-safe. */
final class FormerHolders {
    private static final String HOST = "h6";
    private static final String DIRECTORY = "/var/lib/former";
    private static final Pattern ROUTE = Pattern.compile("(?m)^\\| `(/v1-k3s/[^`]+)`");

    private final HolderSite site;
    private final SortedSet<Integer> holders = new TreeSet<>();

    FormerHolders(HolderSite site) {
        this.site = site;
    }

    /** Requests the name with a new password, and creates its Node. Returns false if that is refused. */
    boolean join(int holder) {
        String script = """
                mkdir -p %1$s; cd %1$s
                curl -sfk -u node:%2$s -H 'k3s-Node-Name: %3$s' -H "k3s-Node-Password: $RANDOM$RANDOM" -H 'Kvorum-Node-Binding: true' %4$s/v1-k3s/client-kubelet.crt >new
                mv new %5$d.pem
                curl -sk --cert %5$d.pem -H 'Content-Type: application/json' %4$s/api/v1/nodes -d '{"metadata":{"name":"%3$s"}}'
                """.formatted(DIRECTORY, HolderSite.AGENT_TOKEN, HolderSite.NAME, site.lab.url("h1"), holder);
        boolean isAccepted = site.attempt(HOST, script).exitCode() == 0;
        if (isAccepted) {
            holders.add(holder);
        }
        return isAccepted;
    }

    void keepCertificate(String host, int holder) {
        String pem = site.on(
                host,
                "cat %1$s/agent/client-kubelet.crt %1$s/agent/client-kubelet.key".formatted(ScriptedCluster.DATA));
        site.on(HOST, "mkdir -p %1$s; cat >%1$s/%2$d.pem <<END\n%3$s\nEND".formatted(DIRECTORY, holder, pem));
        holders.add(holder);
    }

    /** Meanwhile, requests a token for a pod on the node with each certificate. */
    void requestTokensDuring(Runnable action) {
        site.on(HOST, "mkdir -p " + DIRECTORY);
        site.lab.spawn(
                HOST, "tokens", List.of("bash", "-c", """
            cd %1$s; rm -f stop; pods=%2$s/api/v1/pods?fieldSelector=spec.nodeName%%3D%3$s
            until [ -e stop ]; do
              for pem in *.pem; do
                curl -sk -m 3 --cert $pem $pods | grep -o '"name":"reader-[^"]*"\\|"uid":"[^"]*"' | grep -A1 reader- | head -n 2 | paste -sd, >pod
                grep -q uid pod || continue
                curl -sk -m 3 --cert $pem -H 'Content-Type: application/json' %2$s/api/v1/namespaces/default/serviceaccounts/reader/token \\
                  -d '{"spec":{"boundObjectRef":{"apiVersion":"v1","kind":"Pod",'$(cat pod)'}}}' | grep -o '"token":"[^"]*"' | cut -d'"' -f4 >token
                [ ! -s token ] || mv token ${pem%%.pem}.token
              done
              sleep 1
            done""".formatted(DIRECTORY, site.lab.url("h1"), HolderSite.NAME)));
        action.run();
        site.on(HOST, "touch %s/stop".formatted(DIRECTORY));
    }

    /** Requests all Secrets, and every route of the trust catalogue, from both servers. */
    List<String> violations() {
        List<String> found = new ArrayList<>();
        for (int holder : holders) {
            String responses = site.attempt(HOST, requests(holder)).out();
            assertThat(responses).as("the responses to holder %d", holder).containsPattern("Forbidden|Unauthorized");
            Stream.concat(
                            Stream.of(HolderSite.BYSTANDER_MARKER),
                            IntStream.rangeClosed(1, 50)
                                    .filter(other -> other != holder)
                                    .mapToObj(HolderSite::marker))
                    .filter(marker -> responses.contains(marker)
                            || responses.contains(
                                    Base64.getEncoder().encodeToString(marker.getBytes(StandardCharsets.UTF_8))))
                    .forEach(marker -> found.add("holder %d reads %s".formatted(holder, marker)));
            if (responses.contains("PRIVATE KEY")) {
                found.add("holder %d gets a key for the server h1".formatted(holder));
            }
        }
        return found;
    }

    private String requests(int holder) {
        String servers = "https://{%s,%s}:6443".formatted(site.lab.address("h1"), site.lab.address("h2"));
        return """
                cd %1$s; set +e
                secrets=(%3$s/api/v1/namespaces/default/secrets{/bystander,/holder-{1..20}})
                curl -sk -m 5 --cert %2$d.pem "${secrets[@]}" -H 'k3s-Node-Name: h1' -H 'k3s-Node-Password: any'
                curl -sk -m 5 --cert %2$d.pem -H 'k3s-Node-Name: h1' %3$s{%4$s}
                [ ! -e %2$d.token ] || curl -sk -m 5 -H "Authorization: Bearer $(cat %2$d.token)" "${secrets[@]}"
                """.formatted(DIRECTORY, holder, servers, String.join(",", routes()));
    }

    private static List<String> routes() {
        try {
            String page = Files.readString(Lab.repository().resolve("docs/reference/trust-catalogue.md"));
            List<String> routes =
                    ROUTE.matcher(page).results().map(found -> found.group(1)).toList();
            assertThat(routes).isNotEmpty();
            return routes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
