import{c as o,d as r,e as m,f as p}from"./part-DT25P7LF.js";import"./part-GSG5M7MV.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
