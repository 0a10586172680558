package io.kvorum.etcdctl.print;

import io.etcd.jetcd.api.StatusResponse;

/** The status of one endpoint. */
public record EndpointStatus(String endpoint, StatusResponse status) {}
