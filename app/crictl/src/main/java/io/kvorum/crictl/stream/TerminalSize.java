package io.kvorum.crictl.stream;

/** The size of a terminal in characters. */
public record TerminalSize(int rows, int columns) {}
