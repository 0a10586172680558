package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Singular;
import io.fabric8.kubernetes.model.annotation.Version;

/** The HelmChart resource; {@link Chart} interprets it. Public because the client library instantiates it. */
@Group("helm.cattle.io")
@Version("v1")
@Kind("HelmChart")
@Plural("helmcharts")
@Singular("helmchart")
public final class HelmChart extends GenericKubernetesResource implements Namespaced {}
