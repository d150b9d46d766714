# shellcheck shell=bash
# Installs the programs that the slow and weekly tests need, on Debian 12. The script that
# sources this file defines `step NAME COMMAND...`, and sets `work` to a temporary folder.
: "${work:?}"

install_programs() {
  step 'install PostgreSQL' install_postgres
  step 'install curl' install_curl
  step 'install PgBouncer' install_pgbouncer
  step 'install Patroni, pgBackRest and HAProxy' install_remedy_programs
  step 'install nftables' install_network_tools
  step 'install Chromium' install_chromium
  step 'install promtool' install_promtool
  step 'install Compose' install_compose
  step 'install Helm' install_helm
  step 'install another Node' install_other_node
}

# Many tests start a real PostgreSQL with pg_stat_statements and pgbench.
install_postgres() {
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || apt_install postgresql
}

# The drills of `serve` make their requests with curl.
install_curl() {
  command -v curl >/dev/null || apt_install curl
}

# One test compares the pooler model with a real PgBouncer.
install_pgbouncer() {
  command -v pgbouncer >/dev/null || [[ -x /usr/sbin/pgbouncer ]] || apt_install pgbouncer
}

# The remedies of a drill are checked by the programs that they configure.
install_remedy_programs() {
  { command -v patroni && command -v pgbackrest && [[ -x /usr/sbin/haproxy ]]; } >/dev/null ||
    apt_install patroni python3-etcd pgbackrest haproxy
}

# One test rehearses a failover in network namespaces.
install_network_tools() {
  [[ -x /usr/sbin/nft && -x /usr/sbin/ip ]] || apt_install nftables iproute2
}

# The report and the player are tested in a real browser.
install_chromium() {
  command -v chromium >/dev/null || apt_install chromium fonts-dejavu-core
}

# The OpenMetrics export is read back by promtool. Debian ships it in the server's package, which
# is unpacked instead of installed so that no service starts.
install_promtool() {
  command -v promtool >/dev/null && return
  apt_update && (cd "$work" && apt-get -qq download prometheus) &&
    dpkg-deb -x "$work"/prometheus_*.deb "$work/prometheus" &&
    export PATH="$PATH:$work/prometheus/usr/bin"
}

# Imported Compose files are compared with `docker compose config`, which needs no daemon. Some
# builds have no version number, so Compose 2 or newer is recognized by its `ls` command.
install_compose() {
  [[ "$(docker-compose --help 2>&1; docker compose --help 2>&1)" == *$'\n  ls '* ]] && return
  if ! command -v micromamba >/dev/null; then
    echo 'Neither Compose 2 nor micromamba is installed, so the comparison with Compose is skipped.'
    return
  fi
  micromamba create -q -y -p "$work/compose" --override-channels -c conda-forge \
    'docker-compose>=2.24.4' && export PATH="$work/compose/bin:$PATH"
}

# The commands that an import prints for a chart are run with Helm, which Debian does not ship.
install_helm() {
  command -v helm >/dev/null && return
  if ! command -v micromamba >/dev/null; then
    echo 'Neither Helm nor micromamba is installed, so no chart is rendered.'
    return
  fi
  micromamba create -q -y -p "$work/helm" --override-channels -c conda-forge kubernetes-helm &&
    export PATH="$PATH:$work/helm/bin"
}

# The digests must not depend on the version of Node.
install_other_node() {
  if ! command -v micromamba >/dev/null; then
    echo 'micromamba is not installed, so the digests are compared on one version of Node only.'
    return
  fi
  micromamba create -q -y -p "$work/node" --override-channels -c conda-forge 'nodejs=26.1' &&
    export PGHERD_TEST_OTHER_NODE="$work/node/bin/node"
}

apt_update() {
  if [[ $EUID -eq 0 ]]; then apt-get -qq update; else sudo apt-get -qq update; fi
}

apt_install() {
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq)
  [[ $EUID -eq 0 ]] || apt=(sudo "${apt[@]}")
  apt_update && "${apt[@]}" install -y --no-install-recommends "$@"
}
