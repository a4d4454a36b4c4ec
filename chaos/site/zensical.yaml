# The settings of the manual's site, in the format of MkDocs. build.sh appends the navigation.
site_name: Isochrone
theme:
  font: false # Otherwise each page would load web fonts.
  icon:
    logo: lucide/globe
  features: [content.code.copy, navigation.footer, navigation.path, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
plugins: [search, offline]
extra:
  generator: false
  polyfills: [iframe-worker.js] # Otherwise the plugin 'offline' would load this script from the internet.
extra_css: [manual.css]
validation:
  invalid_links: true
  invalid_link_anchors: true
# Only the Markdown that GitHub knows, with GitHub's anchors.
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }
