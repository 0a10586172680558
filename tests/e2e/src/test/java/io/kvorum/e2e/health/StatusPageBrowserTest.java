package io.kvorum.e2e.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.StepByStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the status page in Chromium while three servers are powered off in turn. Saves screenshots in target/status-page. */
@Tag("ha")
@ExtendWith(StepByStep.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StatusPageBrowserTest {
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final Path SCREENSHOTS = Lab.repository().resolve("tests/e2e/target/status-page");
    private static final String MARKUP = "<img src=x onerror=alert(1)></script><b id=injected>";

    @RegisterExtension
    private static final Lab lab = new Lab("page", "10.175.0", 3);

    private static final ServerCluster cluster = new ServerCluster(lab);
    private static @Nullable PageBrowser browser;
    private static String viewerToken = "";

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(Files.isExecutable(PageBrowser.DRIVER), "no browser: apt-get install chromium chromium-driver");
        cluster.form(List.of("h1", "h2", "h3"));
        browser = new PageBrowser(lab.subnet());
        browser.emulate(1200, 1000, "light");
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    @Order(1)
    void linkSignsInOnceAndLeavesNoSecret() throws IOException {
        String link = link();
        browser().open(link);
        awaitText("3 of 3 servers", "3 of 3 ready", "Warning events");

        assertThat(browser().evaluate("location.href")).isEqualTo(page());
        assertThat(browser().evaluate("document.cookie")).isEmpty();
        assertThat(browser().console()).isEqualTo("[]");
        assertThat(cluster.log("h1")).doesNotContain(link.substring(link.indexOf('=') + 1));

        signOut();
        browser().open(link);
        awaitText("was already used");
        browser().screenshot(SCREENSHOTS.resolve("sign-in.png"));
    }

    @Test
    @Order(2)
    void rbacDecidesWhatAUserSees() {
        cluster.kubectl("h1", "create", "deployment", "checkout", "--image=nginx");
        cluster.kubectl("h1", "set", "resources", "deployment", "checkout", "--requests=memory=900Gi");
        cluster.kubectl("h1", "create", "serviceaccount", "viewer");
        viewerToken = cluster.kubectl("h1", "create", "token", "viewer").strip();
        signInWithToken();
        awaitText("cannot get path \"/v1-k3s/status-page\"");

        cluster.kubectl(
                "h1", "create", "clusterrole", "status-page", "--verb=get", "--non-resource-url=/v1-k3s/status-page");
        cluster.kubectl(
                "h1",
                "create",
                "clusterrolebinding",
                "status-page",
                "--clusterrole=status-page",
                "--serviceaccount=default:viewer");
        Await.until(
                "the permission",
                SOON,
                () -> cluster.tryKubectl(
                                        "h1",
                                        "auth",
                                        "can-i",
                                        "get",
                                        "/v1-k3s/status-page",
                                        "--as=system:serviceaccount:default:viewer")
                                .exitCode()
                        == 0);
        signInWithToken();
        awaitText("3 of 3 servers", "You may not list pods", "You may not list events");
        assertThat(browser().text()).doesNotContain("checkout");

        cluster.kubectl(
                "h1",
                "create",
                "clusterrolebinding",
                "viewer",
                "--clusterrole=view",
                "--serviceaccount=default:viewer");
        awaitText("Pod default/checkout", "Unschedulable", "FailedScheduling");
    }

    @Test
    @Order(3)
    void textFromObjectsIsNotRenderedAsHtmlAndFitsAPhoneScreen() throws IOException {
        cluster.apply("h1", """
                apiVersion: v1
                kind: Event
                metadata: {name: markup, namespace: default}
                type: Warning
                involvedObject: {kind: '%1$s', name: '%1$s', namespace: default}
                reason: '%1$s'
                message: '%1$s%2$s'
                """.formatted(MARKUP, "W".repeat(900)));
        awaitText(MARKUP);
        browser().emulate(360, 2600, "dark");
        browser().screenshot(SCREENSHOTS.resolve("phone.png"));

        assertThat(browser().evaluate("document.querySelectorAll('img, #injected').length"))
                .isEqualTo("0");
        assertThat(browser().evaluate("document.documentElement.scrollWidth")).isEqualTo("360");
        assertThat(browser().console()).doesNotContain("Content Security Policy", "Uncaught");
        browser().emulate(1200, 1000, "light");
        cluster.kubectl("h1", "delete", "event", "markup");
    }

    @Test
    @Order(4)
    void openPageShowsAFailedServer() throws IOException {
        signOut();
        browser().open(link());
        lab.powerOff("h3");

        awaitText("Degraded", "2 of 3 servers", "Unreachable", "2 of 3 ready", "Host CPU");
        assertThat(browser().evaluate("document.querySelectorAll('path.line').length"))
                .isEqualTo("4");
        browser().screenshot(SCREENSHOTS.resolve("degraded.png"));
    }

    @Test
    @Order(5)
    void signInWorksWithoutAQuorum() throws IOException {
        lab.powerOff("h2");
        awaitText("Writes fail", "1 of 3 servers");

        signOut();
        signInWithToken();
        awaitText("default:viewer", "No quorum", "Pod default/checkout");
        signOut();
        browser().open(link());
        awaitText("system:admin", "No quorum", "Pod default/checkout", "Shaded: no quorum");
        browser().screenshot(SCREENSHOTS.resolve("no-quorum.png"));
    }

    @Test
    @Order(6)
    void pageReportsThatItsOwnServerIsDown() throws IOException {
        lab.powerOff("h1");

        awaitText("This server is not responding", "The data below is from");
        browser().screenshot(SCREENSHOTS.resolve("server-down.png"));
    }

    @Test
    @Order(7)
    void serverThatRestartsWithoutAQuorumServesThePage() {
        cluster.powerOn("h1");
        awaitText("the server has restarted");

        browser().open(link());
        awaitText("No quorum", "1 of 3 servers", "Pod default/checkout");
    }

    private static PageBrowser browser() {
        return Objects.requireNonNull(browser);
    }

    private static String page() {
        return "https://" + lab.address("h1") + ":6443/v1-k3s/status-page";
    }

    private static String link() {
        return Pattern.compile("https://\\S+#code=\\S+")
                .matcher(cluster.kvorum("h1", "status", "--web"))
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElseThrow();
    }

    private static void signInWithToken() {
        browser().evaluate("document.getElementById('token').value = '" + viewerToken + "'");
        browser().evaluate("document.getElementById('sign-in').requestSubmit()");
    }

    private static void signOut() {
        browser().evaluate("document.getElementById('sign-out').click()");
        awaitText("Or enter a Kubernetes bearer token");
    }

    private static void awaitText(String... parts) {
        Await.until(
                "the page to show " + List.of(parts),
                SOON,
                () -> Stream.of(parts).allMatch(browser().text()::contains),
                () -> browser().text() + "\n" + browser().console());
    }
}
