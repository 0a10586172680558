package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import java.util.List;

/** An operator's mistakes with a spare host beside a site. */
record OperatorActions(Lab lab, Site site) {
    static final String SPARE = "h4";

    void startCopyOf(String host) {
        site.cluster().cloneDisk(host, SPARE);
        site.cluster().startAgain(SPARE);
        site.cluster().awaitExit(SPARE, "this host's disk is a copy");
    }

    void createSecondCluster() {
        lab.cut(SPARE, Site.HOSTS.toArray(String[]::new));
        site.cluster().begin(SPARE);
        Await.until(
                "a second holder",
                Site.LIMIT,
                () -> lab.hasAddress(SPARE, site.virtualIp()),
                () -> site.cluster().log(SPARE));
        lab.heal(SPARE);
        for (String host : List.of("h1", SPARE)) {
            Await.until(
                    "the conflict in the status of " + host,
                    Site.LIMIT,
                    () -> status(host).contains("of another cluster"),
                    () -> status(host));
        }
        assertThat(lab.hasAddress(SPARE, site.virtualIp())).isFalse();
        assertThat(site.holders()).hasSize(1);
    }

    private String status(String host) {
        return site.cluster().command(host, "k3s", "status").out();
    }
}
