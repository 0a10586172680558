package io.kvorum.server;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.certificates.Certificates;
import io.kvorum.certificates.revocation.NodeRevocations;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.server.site.SiteStartup;
import io.kvorum.status.StatusService;
import io.kvorum.supervisor.ServerComponent;
import io.kvorum.volumes.VolumeService;

/** The components that serve requests on the API port. */
record Serving(
        ApiServer api,
        EventRecorder events,
        ClusterMembership membership,
        ServerComponent snapshots,
        Certificates certificateManager,
        NodeRevocations revocations,
        BackupStartup.Components backups,
        VolumeService volumes,
        SiteStartup site,
        StatusService status) {}
