apiVersion: v2
name: isochrone
description: One region of Isochrone, in one Kubernetes cluster.
type: application
version: 0.5.0-SNAPSHOT
appVersion: 0.5.0-SNAPSHOT # the release that the chart runs; ChartTest compares both versions with pom.xml
kubeVersion: ">=1.27.0-0"
