package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Singular;
import io.fabric8.kubernetes.model.annotation.Version;

/** A chart that somebody wants installed; {@link Chart} reads it. Public for the library that makes it. */
@Group("helm.cattle.io")
@Version("v1")
@Kind("HelmChart")
@Plural("helmcharts")
@Singular("helmchart")
public final class HelmChart extends GenericKubernetesResource implements Namespaced {}
