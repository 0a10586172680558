"""MkDocs hooks that give the site the repository's layout, so that relative links and anchors work in both."""

import os
import re
from pathlib import Path

from mkdocs.structure.files import File, Files

ROOT = Path(__file__).resolve().parents[2]
RELATIVE_LINK = re.compile(r"\[([^\]]*)\]\((?![a-z]+:)([^)#\s]+)[^)\s]*\)")


def on_config(config):
    config.mdx_configs["toc"]["slugify"] = github_anchor


def github_anchor(title, _separator):
    """Unlike the default, this keeps repeated hyphens, as in the heading of a flag."""
    return re.sub(r"[^\w -]", "", title.strip().lower()).replace(" ", "-")


def on_files(files, config):
    """Replaces the files of docs_dir with the README and every file that its links lead to."""
    theme = [file for file in files if Path(file.abs_src_path) != Path(config.docs_dir, file.src_path)]
    linked = [File(os.path.relpath(path, ROOT), str(ROOT), config.site_dir, config.use_directory_urls) for path in linked_files()]
    return Files(linked + theme)


def linked_files():
    found = set()
    pending = [ROOT / "README.md"]
    while pending:
        path = pending.pop()
        if path in found or not path.is_file() or not path.is_relative_to(ROOT):
            continue
        found.add(path)
        if path.suffix == ".md":
            pending += [(path.parent / link[2]).resolve() for link in RELATIVE_LINK.finditer(path.read_text(encoding="utf-8"))]
    return sorted(found)


def on_page_markdown(markdown, page, **_):
    """A static site cannot list a directory, so a link to one becomes its path in the repository."""

    def without_directory_link(link):
        target = (Path(page.file.abs_src_path).parent / link[2]).resolve()
        if not target.is_dir():
            return link[0]
        path = os.path.relpath(target, ROOT)
        return f"`{path}`" if link[1].strip("`/") == path else f"{link[1]} (`{path}`)"

    return RELATIVE_LINK.sub(without_directory_link, markdown)


def on_post_build(config):
    """Turns the search index into a script, because a page that is opened from a disk can load neither JSON nor a worker."""
    search = Path(config.site_dir) / "search"
    (search / "documents.js").write_bytes(b"const searchIndex = " + (search / "search_index.json").read_bytes() + b";\n")
    for unused in ("search_index.json", "main.js", "worker.js"):
        (search / unused).unlink()
