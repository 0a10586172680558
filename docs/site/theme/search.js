// Shows the sections that contain all words of the query parameter q. Sections with the exact phrase come first.
'use strict';

const MAX_RESULTS = 30;
const EXCERPT_LENGTH = 240;

// The search plugin leaves HTML entities in its text.
const decoded = text => new DOMParser().parseFromString(text.replaceAll('<', '&lt;'), 'text/html').body.textContent;

function find(query) {
  // A page's own entry repeats the text of its sections.
  const sections = searchIndex.docs.filter(entry => entry.location.includes('#'));
  const index = lunr(function () {
    this.field('title', {boost: 5});
    this.field('text');
    sections.forEach((section, id) => this.add({id, ...section}));
  });
  // Not index.search, whose syntax would misread flags and messages.
  const words = lunr.tokenizer(query).map(lunr.trimmer).filter(lunr.stopWordFilter).map(String).filter(Boolean);
  const ranked = words.length === 0 ? [] : index
    .query(terms => terms.term(words, {presence: lunr.Query.presence.REQUIRED}))
    .map(match => sections[match.ref]);
  const hasPhrase = section => `${section.title} ${section.text}`.toLowerCase().includes(query.toLowerCase());
  return [...new Set([...ranked.filter(hasPhrase), ...sections.filter(hasPhrase), ...ranked])];
}

function element(name, properties, ...children) {
  const created = Object.assign(document.createElement(name), properties);
  created.append(...children);
  return created;
}

function result(section, query) {
  const page = searchIndex.docs.find(entry => entry.location === section.location.split('#')[0]);
  const text = decoded(section.text);
  const start = Math.max(0, text.toLowerCase().indexOf(query.toLowerCase()) - EXCERPT_LENGTH / 4);
  return element('article', {},
    element('a', {href: section.location}, decoded(section.title)),
    element('small', {}, decoded(page?.title ?? '')),
    element('p', {}, `${start > 0 ? '…' : ''}${text.slice(start, start + EXCERPT_LENGTH)}…`));
}

const query = (new URLSearchParams(location.search).get('q') ?? '').trim();
const found = query ? find(query) : [];
document.querySelector('input[name=q]').value = query;
document.getElementById('summary').textContent = query
  ? `Sections that match "${query}": ${found.length}${found.length > MAX_RESULTS ? `, of which the first ${MAX_RESULTS} are shown` : ''}.`
  : 'Enter a word, a flag or a message.';
document.getElementById('results').append(...found.slice(0, MAX_RESULTS).map(section => result(section, query)));
