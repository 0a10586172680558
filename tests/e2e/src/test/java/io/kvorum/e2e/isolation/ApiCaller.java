package io.kvorum.e2e.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends raw API requests as the administrator or an impersonated user. Thread-safe. */
record ApiCaller(HttpClient http, URI server, List<String> headers) {
    record Response(int code, String text) {
        boolean isAccepted() {
            return code / 100 == 2;
        }

        JsonNode json() {
            assertThat(isAccepted()).as(toString()).isTrue();
            return JsonMapper.shared().readTree(text);
        }
    }

    static ApiCaller of(Path kubeconfig) throws Exception {
        Config config = Config.fromKubeconfig(Files.readString(kubeconfig));
        SSLContext tls = SSLUtils.sslContext(SSLUtils.keyManagers(config), SSLUtils.trustManagers(config));
        return new ApiCaller(
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(tls)
                        .build(),
                URI.create(config.getMasterUrl()),
                List.of());
    }

    /** Parses JSON in which single quotes stand for double ones. */
    static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    ApiCaller as(String user, String group) {
        return new ApiCaller(http, server, List.of("Impersonate-User", user, "Impersonate-Group", group));
    }

    Response get(String path) {
        return send("GET", path, "");
    }

    Response post(String path, JsonNode object) {
        return send("POST", path, object.toString());
    }

    Response patch(String path, JsonNode mergePatch) {
        return send("PATCH", path, mergePatch.toString());
    }

    /** Deletes an object at once, despite its finalizers. */
    void remove(String path) {
        if (send("DELETE", path + "?gracePeriodSeconds=0&propagationPolicy=Background", "")
                .text()
                .contains("\"finalizers\"")) {
            patch(path, json("{'metadata':{'finalizers':null}}"));
        }
    }

    /** Earlier releases can close a connection without notice after they have rejected a request. */
    private Response send(String method, String path, String body) {
        Response response = sendOnce(method, path, body);
        return response.code() == 0 && System.getProperty("distribution") != null
                ? sendOnce(method, path, body)
                : response;
    }

    private Response sendOnce(String method, String path, String body) {
        var request = HttpRequest.newBuilder(server.resolve(path))
                .timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json");
        if (!headers.isEmpty()) {
            request.headers(headers.toArray(String[]::new));
        }
        try {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Response(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Response(0, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted during " + path, e);
        }
    }
}
