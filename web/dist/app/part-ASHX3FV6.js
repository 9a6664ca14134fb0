import{a as o,b as r}from"./part-OG3R5SLD.js";import"./part-4IQGZ5G5.js";import"./part-V5KPCD36.js";import"./part-NAKBXJVA.js";export{o as Report,r as ReportMessage};
