// Package sbom writes software bills of materials (SBOMs) as CycloneDX 1.5 JSON with package
// URLs. The caller supplies the components, such as the modules of a binary or the Debian
// packages of an image.
//
// The output is deterministic: the package reads no clock and no random source. It does not
// parse SBOMs.
package sbom
