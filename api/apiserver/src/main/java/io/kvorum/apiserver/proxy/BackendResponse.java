package io.kvorum.apiserver.proxy;

import io.kvorum.http.Headers;
import java.io.InputStream;
import java.net.http.HttpResponse;

/** A backend's response, whose body the receiver must close. */
record BackendResponse(int status, Headers headers, InputStream body) {
    static BackendResponse of(HttpResponse<InputStream> response) {
        Headers headers = new Headers();
        response.headers().map().forEach((name, values) -> values.forEach(value -> headers.add(name, value)));
        return new BackendResponse(response.statusCode(), headers, response.body());
    }
}
