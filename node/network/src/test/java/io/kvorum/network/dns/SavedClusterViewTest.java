package io.kvorum.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.network.StandbyState;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

class SavedClusterViewTest {
    private static final List<String> LABELS = List.of(
            "svc",
            "pod",
            "shop",
            "default",
            "void",
            "db",
            "web",
            "docs",
            "kubernetes",
            "db-0",
            "db-2",
            "10-42-1-6",
            "_tcp",
            "_udp",
            "_sql",
            "_http");

    private final FakeClusterView live = FakeClusterView.usual();

    @Test
    void givesTheAnswersOfTheViewThatWasSaved() throws Exception {
        live.slice("shop", "web", "db-0", "10.42.2.2", true);
        var state = new StandbyState();
        SavedClusterView.save(
                live, new SavedClusterView.Content(List.of("default", "shop"), List.of("h1"), live.services()), state);
        ClusterZone expected = zone(live);
        ClusterZone actual = zone(new SavedClusterView(StandbyState.parse(state.text())));
        List<String> names = new ArrayList<>(List.of(
                "h1.",
                "h2.",
                "7.0.43.10.in-addr.arpa.",
                "5.0.42.10.in-addr.arpa.",
                "7.1.42.10.in-addr.arpa.",
                "2.2.42.10.in-addr.arpa."));
        addNames("cluster.local.", expected, names);

        assertThat(names).contains("_sql._tcp.db.shop.svc.cluster.local.", "db-0.web.shop.svc.cluster.local.");
        for (String name : names) {
            for (int type : List.of(Type.A, Type.AAAA, Type.SRV, Type.PTR, Type.ANY)) {
                assertThat(actual.answer(Name.fromString(name), type))
                        .as("%s %s", name, Type.string(type))
                        .isEqualTo(expected.answer(Name.fromString(name), type));
            }
        }
    }

    /** Adds each label below each name that exists. */
    private static void addNames(String parent, ClusterZone zone, List<String> names) throws Exception {
        names.add(parent);
        if (!(zone.answer(Name.fromString(parent), Type.A) instanceof ZoneAnswer.NoName)) {
            for (String label : LABELS) {
                addNames(label + "." + parent, zone, names);
            }
        }
    }

    private static ClusterZone zone(ClusterView view) {
        return new ClusterZone(
                view, Name.fromConstantString("cluster.local."), InetAddress.ofLiteral("10.43.0.10"), _ -> true);
    }
}
