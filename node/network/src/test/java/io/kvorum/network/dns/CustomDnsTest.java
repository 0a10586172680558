package io.kvorum.network.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.kvorum.network.dns.Responder.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests DNS responses with ConfigMaps as users write them for K3s. */
class CustomDnsTest {
    private FakeUpstreamServer outside;
    private FakeUpstreamServer branch;
    private CustomDns custom = CustomDns.NONE;

    @BeforeEach
    void start() throws IOException {
        outside = new FakeUpstreamServer(false, Rcode.NOERROR);
        branch = new FakeUpstreamServer(false, Rcode.NOERROR);
    }

    @AfterEach
    void stop() {
        outside.close();
        branch.close();
    }

    private void configure(String file, String text) {
        configure(Map.of(file, text));
    }

    private void configure(Map<String, String> files) {
        custom = new CustomDnsReader(new TreeMap<>(files), address -> false, this::forwarder).read();
    }

    /** Forwards to the branch's server, regardless of the configured addresses. */
    private Forwarder forwarder(List<InetSocketAddress> servers) {
        return servers.isEmpty()
                ? new Forwarder(List::of, Duration.ZERO, InstantSource.system(), new Random(7))
                : forwarderTo(branch);
    }

    private static Forwarder forwarderTo(FakeUpstreamServer server) {
        return new Forwarder(
                () -> List.of(server.address()), Duration.ofSeconds(5), InstantSource.system(), new Random(7));
    }

    private Message ask(String name, int type) throws IOException {
        var zone = new ClusterZone(
                FakeClusterView.usual(),
                Name.fromConstantString("cluster.local."),
                InetAddress.ofLiteral("10.43.0.10"),
                address -> false);
        var responder = new Responder(zone, forwarderTo(outside), () -> custom, new Random(7));
        Message query = Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN));
        Message answer =
                new Message(responder.respond(query.toWire(), Transport.UDP).orElseThrow());
        assertThat(answer.getQuestion()).isEqualTo(query.getQuestion());
        return answer;
    }

    private List<String> addresses(String name) throws IOException {
        return ask(name, Type.A).getSection(Section.ANSWER).stream()
                .filter(each -> each.getName().toString(true).equals(name))
                .map(Record::rdataToString)
                .toList();
    }

    /** K3s stores its node names there, and users add their own. */
    @Test
    void nodeHostsResolveUnlessTheClusterHasTheName() throws IOException {
        configure("NodeHosts", """
                10.20.30.40 nas.home.example nas # in the cellar
                10.20.30.41 web.default.svc.cluster.local
                nonsense
                """);

        assertThat(addresses("nas.home.example")).containsExactly("10.20.30.40");
        assertThat(addresses("web.default.svc.cluster.local")).doesNotContain("10.20.30.41");
        assertThat(custom.problems()).singleElement().asString().contains("nonsense");
    }

    @Test
    void overrideNamesResolveAlongsideAllOthers() throws IOException {
        configure("nas.override", """
                hosts {
                  10.20.30.40 nas.home.example nas
                  fallthrough
                }
                """);

        assertThat(addresses("nas.home.example")).containsExactly("10.20.30.40");
        assertThat(addresses("nas")).containsExactly("10.20.30.40");
        assertThat(ask("nas.home.example", Type.AAAA).getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(ask("40.30.20.10.in-addr.arpa", Type.PTR).getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .containsExactly("nas.home.example.", "nas.");
        assertThat(addresses("web.shop.svc.cluster.local")).containsExactly("10.43.0.7");
        assertThat(addresses("www.example.org")).containsExactly(FakeUpstreamServer.ANSWER);
    }

    @Test
    void aServerBlockAppliesOnlyToItsZone() throws IOException {
        configure("shop.server", """
                shop.example:53 {
                  errors
                  hosts {
                    10.20.30.41 till.shop.example
                  }
                }
                """);

        assertThat(addresses("till.shop.example")).containsExactly("10.20.30.41");
        assertThat(ask("other.shop.example", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(addresses("www.example.org")).containsExactly(FakeUpstreamServer.ANSWER);
    }

    @Test
    void aPrivateZoneIsForwardedToItsOwnServers() throws IOException {
        configure("corp.server", """
                corp.example, 10.in-addr.arpa {
                  cache 30
                  forward . 10.20.0.2 10.20.0.3:5353 {
                    except public.corp.example
                  }
                }
                """);

        ask("git.corp.example", Type.A);
        assertThat(branch.questions()).isEqualTo(1);
        assertThat(outside.questions()).isZero();

        assertThat(ask("www.public.corp.example", Type.A).getRcode()).isEqualTo(Rcode.SERVFAIL);
        ask("www.example.org", Type.A);
        assertThat(branch.questions()).isEqualTo(1);
        assertThat(outside.questions()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "web.example,      rewrite name web.example web.shop.svc.cluster.local",
        "web.example,      rewrite name exact web.example web.shop.svc.cluster.local answer auto",
        "WEB.example,      rewrite stop name exact web.example web.shop.svc.cluster.local",
        "web.shop.example, rewrite name suffix .shop.example .shop.svc.cluster.local",
        "web.shop.example, rewrite name regex (.*)\\.shop\\.example {1}.shop.svc.cluster.local answer auto",
        "web.example,      'rewrite continue name web.example a.example\nrewrite name a.example web.shop.svc.cluster.local'",
        "web.example,      'rewrite stop {\n  name regex web\\.example web.shop.svc.cluster.local\n  answer auto\n}'",
    })
    void aRewrittenNameIsAnsweredUnderTheQueriedName(String name, String rule) throws IOException {
        configure("rules.override", rule);

        assertThat(addresses(name)).containsExactly("10.43.0.7");
    }

    @Test
    void aTemplateAnswersForEveryNameOfItsZone() throws IOException {
        configure("wild.override", """
                template IN A home.example {
                  match ^.*\\.home\\.example\\.$
                  answer "{{ .Name }} 60 IN A 192.168.1.10"
                  fallthrough
                }
                template IN A ip.example {
                  match (?P<last>[0-9]+)\\.ip\\.example
                  answer "{{ .Name }} 60 IN A 10.0.0.{{ .Group.last }}"
                }
                template IN AAAA home.example {
                  rcode NOERROR
                }
                """);

        assertThat(addresses("photos.home.example")).containsExactly("192.168.1.10");
        assertThat(addresses("home.example")).containsExactly(FakeUpstreamServer.ANSWER);
        assertThat(addresses("17.ip.example")).containsExactly("10.0.0.17");
        assertThat(ask("photos.home.example", Type.AAAA).getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(addresses("web.shop.svc.cluster.local")).containsExactly("10.43.0.7");
    }

    @Test
    void theCnameOfATemplateIsResolved() throws IOException {
        configure("alias.override", """
                template IN ANY alias.example {
                  answer "{{ .Name }} 60 IN CNAME web.shop.svc.cluster.local"
                  upstream
                }
                """);

        assertThat(ask("www.alias.example", Type.A).getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .containsExactly("web.shop.svc.cluster.local.", "10.43.0.7");
    }

    @Test
    void aZoneIsServedFromAFileInTheConfigMap() throws IOException {
        configure(Map.of("shop.server", """
                shop.example:53 {
                  log
                  errors
                  file /etc/coredns/custom/db.shop.example
                }
                """, "db.shop.example", """
                $ORIGIN shop.example.
                @          3600 IN SOA ns.shop.example. admin.shop.example. 2026010101 7200 3600 1209600 3600
                           3600 IN NS  ns.shop.example.
                till            IN A     10.20.30.41
                                IN A     10.20.30.42
                                IN AAAA  fd00::41
                cash            IN CNAME till
                web             IN CNAME web.shop.svc.cluster.local.
                one.floor       IN A     10.20.30.43
                *.stock         IN A     10.20.30.44
                *.old           IN CNAME till
                mail            IN MX    10 till
                """));

        assertThat(custom.problems()).isEmpty();
        assertThat(addresses("till.shop.example")).containsExactlyInAnyOrder("10.20.30.41", "10.20.30.42");
        assertThat(ask("cash.shop.example", Type.A).getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .containsExactlyInAnyOrder("till.shop.example.", "10.20.30.41", "10.20.30.42");
        assertThat(ask("web.shop.example", Type.A).getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .contains("10.43.0.7");
        assertThat(addresses("shelf.stock.shop.example")).containsExactly("10.20.30.44");
        assertThat(ask("x.old.shop.example", Type.AAAA).getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .contains("fd00:0:0:0:0:0:0:41");
        assertThat(ask("mail.shop.example", Type.MX).getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .containsExactly("10 till.shop.example.");
        assertThat(ask("floor.shop.example", Type.A).getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(ask("other.shop.example", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(addresses("www.example.org")).containsExactly(FakeUpstreamServer.ANSWER);
    }

    @Test
    void zoneFileCannotIncludeOtherFiles() {
        configure(Map.of(
                "shop.server",
                "shop.example {\n  file db.shop.example\n}\n",
                "db.shop.example",
                "$INCLUDE /etc/hostname\n"));

        assertThat(custom.problems()).singleElement().asString().contains("$INCLUDE");
    }

    @Test
    void noNameCausesExcessiveRegexMatchingTime() {
        configure("busy.override", """
                template IN A busy.example {
                  match ^([a-z0-9]+)+\\.busy\\.example\\.$
                  answer "{{ .Name }} 60 IN A 10.0.0.1"
                  fallthrough
                }
                """);
        String name = "a".repeat(60) + "-.busy.example";

        assertThat(assertTimeoutPreemptively(Duration.ofSeconds(20), () -> addresses(name)))
                .containsExactly(FakeUpstreamServer.ANSWER);
    }

    @Test
    void anExternalNameResolvesToCustomNames() throws IOException {
        configure("docs.override", "hosts {\n  10.20.30.42 docs.example.org\n}\n");

        assertThat(ask("docs.shop.svc.cluster.local", Type.A).getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .containsExactly("docs.example.org.", "10.20.30.42");
    }

    @ParameterizedTest
    @CsvSource({
        "a.override, 'forward corp.example tls://10.0.0.1'",
        "a.override, 'forward corp.example 127.0.0.1:5301'",
        "a.override, 'forward corp.example 10.0.0.1 {\n next NXDOMAIN\n}'",
        "a.server,   'corp.example {\n  grpc . 10.0.0.1\n}'",
        "a.server,   'corp.example {\n  forward . 10.0.0.1\n'",
    })
    void aZoneThatCannotBeAppliedFailsWithoutAskingAnotherServer(String file, String text) throws IOException {
        configure(file, text);

        assertThat(ask("git.corp.example", Type.A).getRcode()).isEqualTo(Rcode.SERVFAIL);
        assertThat(outside.questions() + branch.questions()).isZero();
        assertThat(custom.problems()).hasSize(1);
        assertThat(addresses("www.example.org")).containsExactly(FakeUpstreamServer.ANSWER);
        assertThat(addresses("web.shop.svc.cluster.local")).containsExactly("10.43.0.7");
    }

    @Test
    void commonVariantsOfTheSupportedPluginsApply() throws IOException {
        configure(Map.of("a.server", "10.20.0.0/16 {\n forward . 10.0.0.1 /etc/resolv.conf\n}", "a.override", """
                hosts /etc/hosts home.example {
                  10.20.30.40 nas.home.example www.example.org
                }
                rewrite stop type AAAA A
                template IN A ads.example {
                  rcode REFUSED
                }
                """));

        assertThat(custom.problems()).isEmpty();
        assertThat(addresses("nas.home.example")).containsExactly("10.20.30.40");
        assertThat(ask("x.ads.example", Type.A).getRcode()).isEqualTo(Rcode.REFUSED);
        assertThat(ask("www.example.org", Type.AAAA).getSection(Section.ANSWER)).isEmpty();
        assertThat(outside.questions()).isZero();
        assertThat(addresses("www.example.org")).containsExactly(FakeUpstreamServer.ANSWER);
        ask("1.1.20.10.in-addr.arpa", Type.PTR);
        assertThat(branch.questions()).isOne();
    }

    @Test
    void unsupportedPartDoesNotDisableTheRest() throws IOException {
        configure("mixed.override", """
                acl { # not there
                  allow net 10.0.0.0/8
                }
                rewrite ttl example.org 30
                hosts {
                  10.20.30.40 nas.home.example
                }
                log
                """);

        assertThat(custom.problems())
                .hasSize(2)
                .anySatisfy(problem ->
                        assertThat(problem).startsWith("acl: cluster DNS supports only the plugins file, hosts"))
                .anySatisfy(problem -> assertThat(problem).startsWith("rewrite ttl"));
        assertThat(addresses("nas.home.example")).containsExactly("10.20.30.40");
    }

    @ParameterizedTest
    @CsvSource({
        "'example.org {\n  log\n',           'line 1: this brace is never closed'",
        "'log\n}',                           'line 2: unmatched closing brace'",
        "'example.org:5300 {\n  log\n}',     'port 53'",
        "'example.org {\n  forward .\n}',    'forward . 192.168.1.1'",
        "'example.org {\n  forward . tls://1.1.1.1\n}', 'plain DNS'",
        "'example.org {\n  hosts {\n    nas 10.0.0.1\n  }\n}', 'hosts'",
    })
    void configurationErrorIsReported(String text, String part) {
        configure("wrong.server", text);

        assertThat(custom.problems()).singleElement().asString().contains(part);
    }

    @Test
    void oversizedRegularExpressionIsReported() {
        configure("till.override", "rewrite name regex ((a{1000}){1000}){1000} till.default.svc.cluster.local");

        assertThat(custom.problems()).singleElement().asString().contains("expression too large");
    }
}
