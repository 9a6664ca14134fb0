import{c as o,d as r,e as m,f as p}from"./part-I5H7WDEA.js";import"./part-DMALRSD7.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
