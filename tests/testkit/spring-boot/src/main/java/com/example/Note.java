package com.example;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** A custom resource whose definition the build generates. */
@Group("example.com")
@Version("v1")
public final class Note extends CustomResource<Note.Spec, Note.Status> implements Namespaced {
    public record Spec(String text) {}

    public record Status(int length) {}

    static Note of(String name, String text) {
        var note = new Note();
        note.getMetadata().setName(name);
        note.setSpec(new Spec(text));
        return note;
    }
}
