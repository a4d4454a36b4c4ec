# shellcheck shell=bash
setup() {
  from_debian ruby3.1 libruby3.1 libyaml-0-2 libpq5 rubygems-integration \
    ruby-{activerecord,activemodel,activesupport,concurrent,i18n,minitest,pg,rubygems,tzinfo,zeitwerk}
}

# Runs the unpacked Ruby with its own libraries.
ruby() {
  local usr=$APP/root/usr native
  native=$(echo "$usr"/lib/*-linux-gnu)
  LD_LIBRARY_PATH=$native RUBYLIB=$usr/lib/ruby/vendor_ruby:$usr/lib/ruby/3.1.0:$native/ruby/3.1.0:$native/ruby/vendor_ruby/3.1.0 \
    GEM_PATH=$usr/share/rubygems-integration/all:$usr/share/rubygems-integration/3.1.0:$native/rubygems-integration/3.1.0 \
    "$usr/bin/ruby3.1" "$@"
}

scenario() {
  for part in connect migrate write second_migration; do need "$part" ruby day.rb "$part"; done
  for part in dump_schema rollback fixtures; do check "$part" ruby day.rb "$part"; done
}
